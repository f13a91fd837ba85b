/* The executable of the .app: runs `nasclustergui` with the bundled Python. */
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

int Py_BytesMain(int argc, char **argv);
void Py_SetPythonHome(const wchar_t *home);
wchar_t *Py_DecodeLocale(const char *text, size_t *size);
#ifdef __APPLE__
int _NSGetExecutablePath(char *path, uint32_t *size);
#else /* Linux, for testing the launcher */
#include <unistd.h>
static int _NSGetExecutablePath(char *path, uint32_t *size)
{
    return readlink("/proc/self/exe", path, *size - 1) < 0;
}
#endif

int main(int argc, char **argv)
{
    char called[PATH_MAX] = "", home[PATH_MAX + 32];
    uint32_t size = sizeof called;
    if (_NSGetExecutablePath(called, &size) || !realpath(called, home))
        return 1;
    strcpy(strrchr(home, '/'), "/../Resources/python");
    Py_SetPythonHome(Py_DecodeLocale(home, NULL));
    setenv("PYTHONTZPATH", "/usr/share/zoneinfo", 0); /* conda-forge's Python expects its own time zones */

    /* isolated from other Pythons; no byte code, which would break the signature */
    char *fixed_args[] = {argv[0], "-I", "-S", "-B", "-X", "utf8", "-m", "nasclustergui"};
    int fixed_count = sizeof fixed_args / sizeof *fixed_args;
    char **args = calloc(fixed_count + argc, sizeof *args); /* ends with NULL, as argv does */
    if (!args)
        return 1;
    memcpy(args, fixed_args, sizeof fixed_args);
    if (argc > 1)
        memcpy(args + fixed_count, argv + 1, (argc - 1) * sizeof *args);
    return Py_BytesMain(fixed_count + argc - 1, args);
}
