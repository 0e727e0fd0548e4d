// Package shapes is both compiled into the test and read by lint.
package shapes

import (
	"encoding/json"
	"time"
)

// Event has a field for each rule of encoding/json.
type Event struct {
	base
	*Extra
	Tagged `json:"tagged"`

	Ratio         float64
	Skipped       int  `json:"-"`
	Dash          bool `json:"-,"`
	List          []string
	Pair          [2]byte
	Bytes         []byte
	Table         map[int]*float32
	Pointer       **int
	Empty         string `json:"empty,omitempty"`
	NeverEmpty    Tagged `json:",omitempty"`
	Zero          Tagged `json:",omitzero"`
	Quoted        int64  `json:",string"`
	QuotedPointer *bool  `json:",string"`
	NotQuoted     []int  `json:",string"`
	At            time.Time
	Until         *time.Time
	Wait          time.Duration
	Number        json.Number
	Level         Level
	Parent        *Event
	Tree          Tree
	Chain         Chain
	Counts        Page[int]
	Words         *Page[string]
	Prices        []Money `json:"a/b"`
	Code          Code
	Raw           json.RawMessage
	Labels        map[string]any
}

type base struct {
	ID    uint8
	Ratio string // hidden by the outer field
	Tie   int
}

type Extra struct {
	deep
	Tie int
}

type deep struct{ Depth int }

type Tagged struct{ N int }

type Tree map[string]Tree

type Chain *[]Chain

type Page[T any] struct {
	Items []T
	Next  *Page[T]
}

type Level int

func (Level) MarshalText() ([]byte, error) { return []byte("high"), nil }

type Money struct{ Cents int }

func (Money) MarshalJSON() ([]byte, error) { return []byte(`[1, "EUR"]`), nil }

// Code is text only where it is addressable.
type Code int

func (*Code) MarshalText() ([]byte, error) { return []byte("c"), nil }
