"""Read the application's English as an administrator would, without its rules, labels or texts."""

import re
from collections.abc import Iterable
from enum import Enum

from tests.faults.failover.office import SHARE_VOLUMES, STANDING_WARNING, VOLUMES
from tests.lab.mail_sink import Mail

_DOUBT = r"not known whether|unknown whether|cannot tell whether"
_FAILURE = (
    r"\b(do|does) not (work|respond|answer)|unavailable|not (available|served)|\b(fails?|failed|failing)\b|"
    r"cannot (be|write|save|open|reach)|\btakes? no writes|\bstopped\b|\bblocked\b|\bnothing can be saved"
)
_FULLNESS = r"\bfull\b|\b(at|reached) (its|the|their) (size )?limit"
_GROWTH = r"\b(grew|grown|grows|growing|growth|filled)\b"
_TROUBLE = rf"{_FAILURE}|{_FULLNESS}|\b(down|fault|warning|warns?|short of|lost|lacks|cannot|does not|no node)\b"
_ENDING = r"\bagain\W*$|\bno longer\b|\b(is|are) back\b|\b(has|have) (ended|released)\b|^✓"
_ADVICE = r"^(if|when|once|until|before|check|grow|delete|raise|replace|start|remove|reboot|add|run|then|free|use)\b"
_CONDITION = r" (until|unless|if|once) .*"
_NO_BACKUP = r"\bno backup\b(?! of the cluster's configuration)|\bnot backed up\b|\bnever been backed up\b"
_DEAD_DISK = r"(?=.*\b(disks?|osds?)\b).*\b(fail\w*|down|offline|dead|died|lost|stopped)\b"


class Claim(Enum):
    """Good news in a sentence. The value finds it."""

    ALL_SHARES_WORK = r"\ball (smb )?shares (work|are available|are served)"
    NOTHING_TO_DO = r"\bneeds no further action"
    FILES_AVAILABLE = r"\bfiles (remain|are) available"
    WORKS_AGAIN = r"\b(works?|available|served|(takes?|accepts?) writes) again|no longer (fails?|unavailable)"
    HAS_SPACE = r"\b(has|have) (enough |free )?(space|room)\b(?! for metadata).*\bagain|no longer nearly full"
    NOT_FULL = r"no longer (full|at (its|the) (size )?limit)|below (its|the) (size )?limit again"
    NODE_BACK = r"\bnode\d+ is back"
    CEPH_WELL = r"ceph's serious fault has ended|ceph is (healthy|no longer full)|all data can be accessed again"
    ALL_COPIES = r"^all copies are online|\bhas all copies"
    DISK_WELL = r"(?=.*\b(disks?|osds?)\b).*(no longer (has a fault|down)|\b(up|runs?|works?|online) again|is back)"


def _has(pattern: str, sentence: str) -> bool:
    return re.search(pattern, sentence, re.IGNORECASE) is not None


def find_statements(text: str) -> list[str]:
    """Return the sentences, without advice, conditions, and what is said to be unknown."""
    sentences = (re.sub(_CONDITION, "", part).strip() for part in re.split(r"(?<=[.!])\s+|[;\n]", text))
    return [sentence for sentence in sentences if sentence and not _has(f"{_ADVICE}|{_DOUBT}", sentence)]


def mail_statements(mail: Mail) -> list[str]:
    """A subject begins with the cluster's name."""
    return find_statements(f"{mail.subject.split(': ', 1)[-1]}\n{mail.text}")


def _named(names: Iterable[str], sentence: str) -> set[str]:
    return {name for name in names if _has(rf"\b{name}\b", sentence)}


def named_shares(sentence: str) -> set[str]:
    return _named(SHARE_VOLUMES, sentence)


def named_volumes(sentence: str) -> set[str]:
    return _named(VOLUMES, sentence)


def named_nodes(sentence: str) -> set[str]:
    """The lab's osd.0 is on node1."""
    hosts = {f"node{int(osd) + 1}" for osd in re.findall(r"\bosd\.(\d+)", sentence, re.IGNORECASE)}
    return hosts | set(re.findall(r"\bnode\d+", sentence.lower()))


def names_ceph(sentence: str) -> bool:
    return _has(r"\b(ceph|pool)\b", sentence)


def named_things(sentence: str) -> set[str]:
    return named_shares(sentence) | named_volumes(sentence) | named_nodes(sentence) | _named(["ceph"], sentence)


def find_claims(sentence: str) -> list[Claim]:
    claims = [claim for claim in Claim if _has(claim.value, sentence)]
    return [Claim.DISK_WELL] if Claim.DISK_WELL in claims else claims


def is_ending(sentence: str) -> bool:
    return _has(_ENDING, sentence)


def _reports(pattern: str, sentence: str) -> bool:
    return _has(pattern, sentence) and not is_ending(sentence)


def reports_trouble(sentence: str) -> bool:
    return _reports(_TROUBLE, sentence)


def reports_failure(sentence: str) -> bool:
    return _reports(_FAILURE, sentence)


def reports_fullness(sentence: str) -> bool:
    return _reports(_FULLNESS, sentence)


def reports_dead_disk(sentence: str) -> bool:
    return _reports(_DEAD_DISK, sentence)


def reports_standing_warning(mail: Mail) -> bool:
    return any(
        _reports(rf"{STANDING_WARNING}|OSDMAP_FLAGS|flags suspend", sentence) for sentence in mail_statements(mail)
    )


def denies_backup(sentence: str) -> bool:
    return _has(_NO_BACKUP, sentence)


def blamed_shares(sentence: str) -> set[str]:
    """Return the shares that are said to be full or to have grown, as opposed to those that only suffer from it."""
    clauses = re.split(r", (?:so|and so|which)\b", sentence.replace("Ceph is full", ""))
    blaming = (clause for clause in clauses if _reports(f"{_FULLNESS}|{_GROWTH}", clause))
    return {share for clause in blaming for share in named_shares(clause)}
