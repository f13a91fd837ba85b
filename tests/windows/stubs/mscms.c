/* The colour management that Qt calls, of which Wine lacks WcsCreateIccProfile. No screen has a profile here.
   For tests under Wine only. */
#include <stddef.h>

void *OpenColorProfileW(void *profile, unsigned access, unsigned sharing, unsigned creation) { return NULL; }
void *WcsCreateIccProfile(void *profile, unsigned options) { return NULL; }
int GetColorProfileFromHandle(void *profile, void *buffer, unsigned *size) { return 0; }
int CloseColorProfile(void *profile) { return 1; }
