# shellcheck shell=sh
# An alert that ends during the outage is never reported as resolved. Alertmanager's notification log, $1, would then
# keep it from being sent again when the fault returns.
stop_all() {
  stop_units && rm -f -- "$1"
}
