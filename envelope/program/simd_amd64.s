//go:build !purego && !evctl_purego

#include "go_asm.h"
#include "textflag.h"

// 24 bytes of ones and 24 of zeros: read at 23-n, it keeps n+1 bytes.
DATA keep<>+0(SB)/8, $-1
DATA keep<>+8(SB)/8, $-1
DATA keep<>+16(SB)/8, $-1
GLOBL keep<>(SB), RODATA|NOPTR, $48

DATA consts<>+0(SB)/8, $0x8040201008040201  // the bit of each high nibble
DATA consts<>+8(SB)/4, $0x0f0f0f0f
DATA consts<>+12(SB)/4, $0x22222222         // quotes
DATA consts<>+16(SB)/8, $0x0808080808080808 // the class of digits
DATA consts<>+24(SB)/8, $0x0808
GLOBL consts<>(SB), RODATA|NOPTR, $32

// AX, CX, R12, R13, R14 and Y0 to Y3 are scratch.
#define BASE    SI  // of offsets: the text, later its tail
#define NAME    DI  // offset of the member
#define VALUE   BX  // offset of its value
#define POS     DX  // offset in the value, then behind it
#define WALK    R8
#define FIELD   R9
#define AT      R10 // number of the simdField
#define SEEN    R11
#define BITS    Y8
#define NIBBLES Y9
#define QUOTES  Y10
#define DIGITS  Y11
#define ZEROS   Y12

// KEY jumps unless the key of FIELD stands at NAME.
#define KEY(otherwise) \
	VMOVDQU   (BASE)(NAME*1), Y0;         \
	VPCMPEQB  simdField_key(FIELD), Y0, Y0;     \
	VPMOVMSKB Y0, AX;                     \
	ANDNL     simdField_keyBits(FIELD), AX, AX; \
	JNZ       otherwise

// CHOOSE sets FIELD by AT, or jumps if there is none.
#define CHOOSE(otherwise) \
	CMPQ   AT, count-24(SP);      \
	JAE    otherwise;             \
	IMUL3Q $simdField__size, AT, FIELD; \
	ADDQ   fields-32(SP), FIELD

// NOTE takes the member whose separator stands at POS. It jumps if the walk has no
// room for where its value stands.
#define NOTE(otherwise) \
	BTSQ AT, SEEN;              \
	LEAQ 1(POS), NAME;          \
	CMPQ AT, noted-40(SP);      \
	JAE  otherwise;             \
	MOVQ Walk_Starts(WALK), AX; \
	MOVQ VALUE, (AX)(AT*8);     \
	MOVQ Walk_Ends(WALK), AX;   \
	MOVQ POS, (AX)(AT*8)

// RUN counts in AX the bytes of the class from POS on. It sets the carry if the
// whole vector is of it. A byte beyond ASCII shuffles to 0.
#define RUN(class) \
	VMOVDQU   (BASE)(POS*1), Y0; \
	VPSRLW    $4, Y0, Y1;        \
	VPAND     NIBBLES, Y1, Y1;   \
	VPSHUFB   Y0, class, Y0;     \
	VPSHUFB   Y1, BITS, Y1;      \
	VPAND     Y0, Y1, Y0;        \
	VPCMPEQB  ZEROS, Y0, Y0;     \
	VPMOVMSKB Y0, AX;            \
	TZCNTL    AX, AX

// OUTSIDE marks the bytes of Y0 that are outside a range of the headBlock at R12.
#define OUTSIDE(range, marks) \
	VPADDB   (range*64)(R12), Y0, marks; \
	VPCMPGTB (range*64+32)(R12), marks, marks

// HASH is wordsOf, into R12 to R14, and table.hash, into CX, for the table at FIELD
// and the string whose inside begins at POS. It moves POS behind the string.
#define HASH \
	VPCMPEQB  (BASE)(POS*1), QUOTES, Y0; \
	VPMOVMSKB Y0, AX;                    \
	TZCNTL    AX, AX;                    \
	CMPL      AX, $const_maxWords;       \
	JA        stop;                      \
	LEAQ      keep<>+23(SB), CX;         \
	SUBQ      AX, CX;                    \
	MOVQ      (BASE)(POS*1), R12;        \
	MOVQ      8(BASE)(POS*1), R13;       \
	MOVQ      16(BASE)(POS*1), R14;      \
	ANDQ      (CX), R12;                 \
	ANDQ      8(CX), R13;                \
	ANDQ      16(CX), R14;               \
	LEAQ      1(POS)(AX*1), POS;         \
	RORXQ     $(64-21), R13, AX;         \
	RORXQ     $(64-42), R14, CX;         \
	XORQ      R12, AX;                   \
	XORQ      AX, CX;                    \
	IMULQ     table_mix(FIELD), CX;       \
	MOVBLZX   table_shift(FIELD), AX;     \
	SHRXQ     AX, CX, CX

// SLOT loads the number of the name in slot CX of a table, and moves CX on. It
// stops at a free slot and at the last.
#define SLOT(table, number) \
	CMPQ    CX, (table_slots+8)(table); \
	JAE     stop;                       \
	MOVQ    table_slots(table), AX;     \
	MOVWLZX (AX)(CX*2), AX;             \
	INCQ    CX;                         \
	SUBQ    $1, AX;                     \
	JCS     stop;                       \
	MOVQ    AX, number

// func scanFieldsAVX2(m *Machine, w *Walk, i int) (next, nested int)
TEXT ·scanFieldsAVX2(SB), NOSPLIT, $40-40
	MOVQ m+0(FP), AX
	MOVQ w+8(FP), WALK
	MOVQ i+16(FP), NAME
	MOVQ $0, nested+32(FP)
	MOVQ Walk_Seen(WALK), SEEN
	MOVQ Walk_Next(WALK), AT

	MOVQ Machine_text(AX), BASE
	MOVQ (Machine_text+8)(AX), CX
	SUBQ $const_reach, CX
	MOVQ CX, limit-8(SP)
	ADDQ $Machine_tail, AX
	SUBQ CX, AX
	MOVQ AX, tail-16(SP)

	MOVQ    Walk_Names(WALK), AX
	MOVQ    (Names_fields+8)(AX), CX
	MOVQ    CX, count-24(SP)
	MOVQ    Names_fields(AX), CX
	MOVQ    CX, fields-32(SP)
	MOVQ    (Walk_Starts+8)(WALK), CX
	CMPQ    CX, (Walk_Ends+8)(WALK)
	CMOVQGT (Walk_Ends+8)(WALK), CX
	MOVQ    CX, noted-40(SP)

	VPBROADCASTQ   consts<>+0(SB), BITS
	VPBROADCASTD   consts<>+8(SB), NIBBLES
	VPBROADCASTD   consts<>+12(SB), QUOTES
	VBROADCASTI128 consts<>+16(SB), DIGITS
	VPXOR          ZEROS, ZEROS, ZEROS

	CHOOSE(first)

	// The most common member, a string and a comma, runs through without a jump.
member:
	CMPQ NAME, limit-8(SP)
	JGT  last

name:
	CMPB (BASE)(NAME*1), $'"'
	JNE  space
	KEY(unexpected)

named:
	BTQ  AT, SEEN
	JCS  stop
	MOVQ simdField_keySize(FIELD), VALUE
	LEAQ 1(NAME)(VALUE*1), POS
	ADDQ NAME, VALUE
	CMPB (BASE)(VALUE*1), $'"'
	JNE  spaced

string:
	CMPB simdField_kind(FIELD), $const_fieldRun
	JNE  headed

run:
	VBROADCASTI128 (simdField_asciiTemplate+asciiTemplate_class)(FIELD), Y2
	RUN(Y2)
	LEAQ (POS)(AX*1), POS
	JCS  long

quote:
	LEAQ -1(POS), AX
	SUBQ VALUE, AX
	INCQ POS
	CMPQ AX, (simdField_asciiTemplate+asciiTemplate_least)(FIELD)
	JLT  stop
	CMPQ AX, (simdField_asciiTemplate+asciiTemplate_most)(FIELD)
	JGT  stop
	MOVWLZX -1(BASE)(POS*1), AX
	CMPL AX, $0x2c22 // ",
	JNE  closing

comma:
	NOTE(next)

next:
	INCQ AT
	ADDQ $simdField__size, FIELD
	CMPQ AT, count-24(SP)
	JB   member

first:
	XORL AT, AT
	CHOOSE(stop)
	JMP  member

closing:
	CMPB AX, $'"'
	JNE  stop

accepted:
	CMPB (BASE)(POS*1), $','
	JEQ  comma
	CMPB (BASE)(POS*1), $'}'
	JNE  stop
	MOVQ $const_Closed, nested+32(FP)
	NOTE(stop)

stop:
	MOVQ SEEN, Walk_Seen(WALK)
	MOVQ AT, Walk_Next(WALK)
	MOVQ NAME, next+24(FP)
	VZEROUPPER
	RET

	// Beyond the limit const_reach bytes are safe to load only in the tail, and none
	// before them.
last:
	MOVQ tail-16(SP), BASE
	JMP  name

long:
	CMPQ    POS, limit-8(SP)
	CMOVQGT tail-16(SP), BASE
	JMP     run

headed:
	CMPB simdField_kind(FIELD), $const_fieldHead
	JNE  list
	MOVQ (simdField_asciiTemplate+asciiTemplate_headSize)(FIELD), CX
	MOVQ (simdField_asciiTemplate+asciiTemplate_head)(FIELD), R12
	LEAQ (BASE)(POS*1), R13
	ADDQ CX, POS

head:
	VMOVDQU   (R13), Y0
	OUTSIDE(0, Y1)
	OUTSIDE(1, Y2)
	OUTSIDE(2, Y3)
	VPAND     Y1, Y2, Y1
	VPTEST    Y1, Y3
	JNZ       stop
	ADDQ      $(3*64), R12
	ADDQ      $const_vector, R13
	SUBQ      $const_vector, CX
	JGT       head
	CMPB      (BASE)(POS*1), $'"'
	JEQ       quote
	JMP       run

space:
	MOVBLZX (BASE)(NAME*1), CX
	INCQ    NAME
	CMPB    CX, $' '
	JEQ     member
	CMPB    CX, $'\n'
	JEQ     member
	CMPB    CX, $'\t'
	JEQ     member
	CMPB    CX, $'\r'
	JEQ     member
	DECQ    NAME
	JMP     stop

unexpected:
	MOVQ Walk_Names(WALK), FIELD
	MOVQ Names_table(FIELD), FIELD
	LEAQ 1(NAME), POS
	HASH
	MOVQ FIELD, R12

probeNames:
	SLOT(R12, AT)
	CHOOSE(probeNames)
	KEY(probeNames)
	JMP named

list:
	CMPB simdField_kind(FIELD), $const_fieldList
	JNE  stop
	MOVQ simdField_names(FIELD), FIELD
	HASH

probeList:
	SLOT(FIELD, AX)
	IMUL3Q $tableName__size, AX, AX
	ADDQ   table_names(FIELD), AX
	CMPQ   R12, tableName_first(AX)
	JNE    probeList
	CMPQ   R13, tableName_second(AX)
	JNE    probeList
	CMPQ   R14, tableName_third(AX)
	JNE    probeList
	CMPQ   tableName_size(AX), $0
	JLT    probeList
	CHOOSE(stop) // FIELD has held the table
	JMP    accepted

spaced:
	CMPB (BASE)(VALUE*1), $' '
	JNE  unquoted
	INCQ VALUE
	INCQ POS
	CMPB (BASE)(VALUE*1), $'"'
	JEQ  string

unquoted:
	CMPB  (BASE)(VALUE*1), $'9'
	JA    word
	XORL  CX, CX
	MOVQ  VALUE, POS
	CMPQ  (simdField_digits+8)(FIELD), $0
	JEQ   digits // which then need not wait for the sign
	CMPB  (BASE)(VALUE*1), $'-'
	SETEQ CX
	ADDQ  CX, POS

digits:
	RUN(DIGITS)
	LEAQ  -1(AX), R12
	CMPQ  R12, simdField_digits(FIELD)(CX*8)
	JAE   stop
	CMPB  (BASE)(POS*1), $'0'
	LEAQ  (POS)(AX*1), POS
	JNE   accepted
	ORQ   CX, R12 // a sign, or more digits
	JNZ   stop
	CMPB  simdField_zero(FIELD), $0
	JNE   accepted
	JMP   stop

word:
	MOVL (BASE)(VALUE*1), AX
	LEAQ 4(VALUE), POS
	MOVL $const_wordTrue, CX
	CMPL AX, $0x65757274 // true
	JEQ  spelt
	MOVL $const_wordNull, CX
	CMPL AX, $0x6c6c756e // null
	JEQ  spelt
	MOVL $const_wordFalse, CX
	CMPL AX, $0x736c6166 // fals
	JNE  opening
	CMPB (BASE)(POS*1), $'e'
	JNE  stop
	INCQ POS

spelt:
	TESTB CX, simdField_words(FIELD)
	JNZ   accepted
	JMP   stop

opening:
	ORL  $0x20, AX // makes a brace of a bracket
	CMPB AX, $'{'
	JNE  stop
	MOVQ VALUE, nested+32(FP)
	JMP  stop

// func hasAVX2() bool
TEXT ·hasAVX2(SB), NOSPLIT, $0-1
	MOVB $0, ret+0(FP)
	XORL AX, AX
	CPUID
	CMPL AX, $7 // the highest leaf
	JB   done

	MOVL  $1, AX
	CPUID
	NOTL  CX
	TESTL $(1<<27 | 1<<28), CX // OSXSAVE, AVX
	JNZ   done

	XORL  CX, CX
	XGETBV
	NOTL  AX
	TESTL $6, AX // the system saves XMM and YMM
	JNZ   done

	MOVL  $7, AX
	XORL  CX, CX
	CPUID
	NOTL  BX
	TESTL $(1<<3 | 1<<5 | 1<<8), BX // BMI1, AVX2, BMI2
	SETEQ ret+0(FP)

done:
	RET
