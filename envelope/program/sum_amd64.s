//go:build !purego && !evctl_purego

#include "go_asm.h"
#include "textflag.h"

// AX, CX and DX are scratch.
#define MACHINE R8
#define WALK    R9
#define LEFT    R10 // members, by bit
#define SUM     R11
#define SEED    R12
#define SIZE    R13 // of the value, without quotes
#define QUOTED  R14 // 1 or 0
#define POS     SI  // offset in the value
#define END     DI
#define BASE    BX  // of offsets: the text, or its tail

// FOLD is Secret.fold of DX and AX, into SEED.
#define FOLD \
	XORQ  (Machine_secret+Secret_a)(MACHINE), DX; \
	XORQ  (Machine_secret+Secret_b)(MACHINE), AX; \
	MULXQ AX, AX, SEED;                           \
	XORQ  AX, SEED

// func sumPlain(m *Machine, w *Walk) (sum, members uint64)
TEXT ·sumPlain(SB), NOSPLIT, $16-32
	MOVQ m+0(FP), MACHINE
	MOVQ w+8(FP), WALK
	MOVQ Walk_Plain(WALK), LEFT
	XORL SUM, SUM

	MOVQ (Machine_text+8)(MACHINE), CX
	SUBQ $const_reach, CX
	MOVQ CX, limit-8(SP)
	LEAQ Machine_tail(MACHINE), AX
	SUBQ CX, AX
	MOVQ AX, tail-16(SP)

member:
	TZCNTQ LEFT, CX
	JCS    done
	MOVQ   Walk_Starts(WALK), POS
	MOVQ   (POS)(CX*8), POS
	MOVQ   Walk_Ends(WALK), END
	MOVQ   (END)(CX*8), END
	CMPQ   END, (Machine_text+8)(MACHINE)
	JA     done
	CMPQ   POS, END
	JAE    done
	MOVQ   Walk_Names(WALK), SEED
	MOVQ   Names_hashes(SEED), SEED
	MOVQ   (SEED)(CX*8), SEED

	MOVQ  Machine_text(MACHINE), BASE
	XORL  QUOTED, QUOTED
	CMPB  (BASE)(POS*1), $'"'
	SETEQ QUOTED
	ADDQ  QUOTED, POS
	SUBQ  QUOTED, END
	MOVQ  END, SIZE
	SUBQ  POS, SIZE
	JCS   done
	SUBQ  $16, END
	JMP   more

	// From here on it is Secret.Sum.
block:
	MOVQ (BASE)(POS*1), DX
	MOVQ 8(BASE)(POS*1), AX
	XORQ SEED, AX
	FOLD
	ADDQ $16, POS

more:
	CMPQ POS, END
	JLT  block

	CMPQ    POS, limit-8(SP)
	CMOVQGT tail-16(SP), BASE
	MOVQ    (BASE)(POS*1), DX
	MOVQ    8(BASE)(POS*1), AX
	SUBQ    END, POS
	LEAQ    ·leading(SB), CX
	ANDQ    (CX)(POS*1), DX
	ANDQ    8(CX)(POS*1), AX
	XORQ    SEED, AX
	FOLD
	MOVQ    SEED, DX
	MOVQ    (Machine_secret+Secret_c)(MACHINE), AX
	XORQ    SIZE, AX
	FOLD

	TESTL QUOTED, QUOTED
	JNZ   add
	MOVQ  SEED, DX
	MOVL  $const_hashOfWord, AX
	FOLD

add:
	ADDQ  SEED, SUM
	BLSRQ LEFT, LEFT
	JMP   member

done:
	MOVQ SUM, sum+16(FP)
	XORQ Walk_Plain(WALK), LEFT
	MOVQ LEFT, members+24(FP)
	RET
