//go:build !purego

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
#define LANE    R9
#define AT      R10 // number of the lane
#define SEEN    R11
#define BITS    Y8
#define NIBBLES Y9
#define QUOTES  Y10
#define DIGITS  Y11
#define ZEROS   Y12

// KEY jumps unless the key of LANE stands at NAME.
#define KEY(otherwise) \
	VMOVDQU   (BASE)(NAME*1), Y0;         \
	VPCMPEQB  lane_key(LANE), Y0, Y0;     \
	VPMOVMSKB Y0, AX;                     \
	ANDNL     lane_keyBits(LANE), AX, AX; \
	JNZ       otherwise

// CHOOSE sets LANE by AT, or jumps if there is none.
#define CHOOSE(otherwise) \
	CMPQ   AT, count-24(SP);      \
	JAE    otherwise;             \
	IMUL3Q $lane__size, AT, LANE; \
	ADDQ   lanes-32(SP), LANE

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

// HASH is wordsOf, into R12 to R14, and table.hash, into CX, for the table at LANE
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
	IMULQ     table_mix(LANE), CX;       \
	MOVBLZX   table_shift(LANE), AX;     \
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

// func skim(m *Machine, w *Walk, i int) (next, nested int)
TEXT ·skim(SB), NOSPLIT, $40-40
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
	MOVQ    (Names_lanes+8)(AX), CX
	MOVQ    CX, count-24(SP)
	MOVQ    Names_lanes(AX), CX
	MOVQ    CX, lanes-32(SP)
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
	MOVQ lane_keySize(LANE), VALUE
	LEAQ 1(NAME)(VALUE*1), POS
	ADDQ NAME, VALUE
	CMPB (BASE)(VALUE*1), $'"'
	JNE  spaced

string:
	CMPB lane_kind(LANE), $const_laneRun
	JNE  headed

run:
	VBROADCASTI128 (lane_stencil+stencil_class)(LANE), Y2
	RUN(Y2)
	LEAQ (POS)(AX*1), POS
	JCS  long

quote:
	LEAQ -1(POS), AX
	SUBQ VALUE, AX
	INCQ POS
	CMPQ AX, (lane_stencil+stencil_least)(LANE)
	JLT  stop
	CMPQ AX, (lane_stencil+stencil_most)(LANE)
	JGT  stop
	MOVWLZX -1(BASE)(POS*1), AX
	CMPL AX, $0x2c22 // ",
	JNE  closing

comma:
	NOTE(next)

next:
	INCQ AT
	ADDQ $lane__size, LANE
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
	CMPB lane_kind(LANE), $const_laneHead
	JNE  list
	MOVQ (lane_stencil+stencil_headSize)(LANE), CX
	MOVQ (lane_stencil+stencil_head)(LANE), R12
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
	MOVQ Walk_Names(WALK), LANE
	MOVQ Names_table(LANE), LANE
	LEAQ 1(NAME), POS
	HASH
	MOVQ LANE, R12

probeNames:
	SLOT(R12, AT)
	CHOOSE(probeNames)
	KEY(probeNames)
	JMP named

list:
	CMPB lane_kind(LANE), $const_laneList
	JNE  stop
	MOVQ lane_names(LANE), LANE
	HASH

probeList:
	SLOT(LANE, AX)
	IMUL3Q $tableName__size, AX, AX
	ADDQ   table_names(LANE), AX
	CMPQ   R12, tableName_first(AX)
	JNE    probeList
	CMPQ   R13, tableName_second(AX)
	JNE    probeList
	CMPQ   R14, tableName_third(AX)
	JNE    probeList
	CMPQ   tableName_size(AX), $0
	JLT    probeList
	CHOOSE(stop) // LANE has held the table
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
	CMPQ  (lane_digits+8)(LANE), $0
	JEQ   digits // which then need not wait for the sign
	CMPB  (BASE)(VALUE*1), $'-'
	SETEQ CX
	ADDQ  CX, POS

digits:
	RUN(DIGITS)
	LEAQ  -1(AX), R12
	CMPQ  R12, lane_digits(LANE)(CX*8)
	JAE   stop
	CMPB  (BASE)(POS*1), $'0'
	LEAQ  (POS)(AX*1), POS
	JNE   accepted
	ORQ   CX, R12 // a sign, or more digits
	JNZ   stop
	CMPB  lane_zero(LANE), $0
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
	TESTB CX, lane_words(LANE)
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
