/* Stubs for the ICU converter functions that Qt imports and Wine lacks. For tests under Wine only. */
#define NONE(name) __declspec(dllexport) void *name(void) { return 0; }

NONE(ucnv_open) NONE(ucnv_close) NONE(ucnv_reset) NONE(ucnv_getName) NONE(ucnv_getMaxCharSize)
NONE(ucnv_toUnicode) NONE(ucnv_fromUnicode) NONE(ucnv_toUCountPending) NONE(ucnv_fromUCountPending)
NONE(ucnv_getToUCallBack) NONE(ucnv_setToUCallBack) NONE(ucnv_cbToUWriteUChars) NONE(UCNV_TO_U_CALLBACK_SUBSTITUTE)
NONE(ucnv_getFromUCallBack) NONE(ucnv_setFromUCallBack) NONE(ucnv_cbFromUWriteUChars)
NONE(UCNV_FROM_U_CALLBACK_SUBSTITUTE)
NONE(ucnv_countAvailable) NONE(ucnv_getAvailableName) NONE(ucnv_getStandardName)
