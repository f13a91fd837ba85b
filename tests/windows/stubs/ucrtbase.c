/* C's functions for complex numbers, which Wine's C library lacks and numpy looks for. For tests under Wine only. */
#include <complex.h>

typedef struct { float r, i; } F; /* as Microsoft's compiler passes them */
typedef struct { double r, i; } D; /* its long double is a double */

#define OF_F(z) __builtin_complex((z).r, (z).i)
#define OF_D(z) __builtin_complex((z).r, (z).i)
#define TO_F(value) ({ float complex v = (value); (F){crealf(v), cimagf(v)}; })
#define TO_D(value) ({ double complex v = (value); (D){creal(v), cimag(v)}; })

#define NUMBER(name) \
    float wine_##name##f(F z) { return name##f(OF_F(z)); } \
    double wine_##name(D z) { return name(OF_D(z)); } \
    double wine_##name##l(D z) { return name(OF_D(z)); }
#define COMPLEX(name) \
    F wine_##name##f(F z) { return TO_F(name##f(OF_F(z))); } \
    D wine_##name(D z) { return TO_D(name(OF_D(z))); } \
    D wine_##name##l(D z) { return TO_D(name(OF_D(z))); }

NUMBER(cabs) NUMBER(carg) NUMBER(creal) NUMBER(cimag)
COMPLEX(cacos) COMPLEX(cacosh) COMPLEX(casin) COMPLEX(casinh) COMPLEX(catan) COMPLEX(catanh)
COMPLEX(ccos) COMPLEX(ccosh) COMPLEX(csin) COMPLEX(csinh) COMPLEX(ctan) COMPLEX(ctanh)
COMPLEX(cexp) COMPLEX(clog) COMPLEX(csqrt) COMPLEX(conj) COMPLEX(cproj)

F wine_cpowf(F a, F b) { return TO_F(cpowf(OF_F(a), OF_F(b))); }
D wine_cpow(D a, D b) { return TO_D(cpow(OF_D(a), OF_D(b))); }
D wine_cpowl(D a, D b) { return TO_D(cpow(OF_D(a), OF_D(b))); }
