package gotype

import (
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file recognises the functions that encode, decode, copy or wrap bytes.
// A role is a Call. Its field Data is the number of the input operand, and Other is the number of a decoder's
// target. Operand 0 is the receiver, so json.Unmarshal(data, &target) is Call{Kind: Decodes, Data: 1, Other: 2}.
// The kind Keeps means that the result has the content of the input, and Wraps that the result is a message around it.
// DecodesOther and EncodesOther stand for any format but JSON.

// standardRole returns the role of a function of the standard library.
func standardRole(f *types.Func) Call {
	switch lineage.FuncKey(f) {
	case "encoding/json.Marshal", "encoding/json.MarshalIndent", "encoding/json.Encoder.Encode":
		return Call{Kind: Encodes, Data: 1}
	case "encoding/json.Unmarshal":
		return Call{Kind: Decodes, Data: 1, Other: 2}
	case "encoding/json.Decoder.Decode":
		return Call{Kind: Decodes, Data: 0, Other: 1}
	case "bytes.Buffer.Bytes", "bytes.Buffer.String", "strings.Builder.String":
		return Call{Kind: Keeps, Data: 0}
	case "encoding/json.NewDecoder", "bufio.NewReader", "strings.NewReader",
		"bytes.NewReader", "bytes.NewBuffer", "bytes.NewBufferString", "bytes.Clone", "slices.Clone",
		"bytes.TrimSpace", "bytes.Trim", "bytes.TrimLeft", "bytes.TrimRight", "bytes.TrimPrefix", "bytes.TrimSuffix",
		"io.ReadAll", "io/ioutil.ReadAll", "io.NopCloser", "io.LimitReader",
		"compress/gzip.NewReader", "compress/zlib.NewReader", "compress/flate.NewReader",
		"encoding/base64.Encoding.DecodeString", "encoding/base64.Encoding.EncodeToString":
		return Call{Kind: Keeps, Data: 1}
	}
	if f.Signature().Params().Len() == 2 && endsLikeUnmarshal(f.Signature()) {
		return Call{Kind: DecodesOther, Data: 1, Other: 2}
	}
	return Call{}
}

// libraryCodecRole returns the role of a library's function that is not in the catalogue.
func (d *Describer) libraryCodecRole(f *types.Func) Call {
	params := f.Signature().Params().Len()
	lastOperand := params // the arguments are numbered from 1
	isJSON := replacesEncodingJSON(f.Pkg().Path())
	isMarshal := slices.Contains([]string{"Marshal", "MarshalIndent", "MarshalString", "MarshalToString"}, f.Name())
	switch {
	case isJSON && isMarshal && params > 0:
		return Call{Kind: Encodes, Data: 1}
	case isJSON && strings.HasPrefix(f.Name(), "Unmarshal") && params == 2:
		return Call{Kind: Decodes, Data: 1, Other: 2}
	case d.messages.isBody(f): // a getter such as msg.Data()
		return Call{Kind: Body}
	case isAWSStringConversion(f): // aws.String(body)
		return Call{Kind: Keeps, Data: 1}
	case d.isMessageConstructor(f):
		return Call{Kind: Wraps, Data: lastOperand}
	case endsLikeUnmarshal(f.Signature()):
		return Call{Kind: DecodesOther, Data: lastOperand - 1, Other: lastOperand}
	}
	return Call{}
}

// replacesEncodingJSON reports whether a library has the names and the tags of encoding/json.
func replacesEncodingJSON(importPath string) bool {
	switch importPath {
	case "github.com/bytedance/sonic", "github.com/goccy/go-json", "github.com/json-iterator/go", "github.com/segmentio/encoding/json":
		return true
	}
	return false
}

func isAWSStringConversion(f *types.Func) bool {
	isConversion := f.Name() == "String" || f.Name() == "ToString"
	return isConversion && f.Pkg().Name() == "aws"
}

// isMessageConstructor reports whether a client's function makes a message from its last argument,
// as in message.NewMessage(id, body).
func (d *Describer) isMessageConstructor(f *types.Func) bool {
	sig := f.Signature()
	params := sig.Params()
	if sig.Recv() != nil || params.Len() == 0 || sig.Results().Len() != 1 {
		return false
	}
	if !isBytes(params.At(params.Len() - 1).Type()) {
		return false
	}
	isOfClient := d.messages.bodyMembers(f.Pkg()) != nil
	return isOfClient && d.messages.isMessage(sig.Results().At(0).Type())
}

// endsLikeUnmarshal reports whether a function takes bytes and an interface last, and has one result.
func endsLikeUnmarshal(sig *types.Signature) bool {
	n := sig.Params().Len()
	if n < 2 || sig.Results().Len() != 1 {
		return false
	}
	input, target := sig.Params().At(n-2), sig.Params().At(n-1)
	return isBytes(input.Type()) && types.IsInterface(target.Type())
}

// otherEncoderRole returns the role of a library's function that takes any value, and is named like
// an encoder or a publisher:
//
//	avro.Marshal(schema, event)
//	producer.Send(schema, event)
func otherEncoderRole(f *types.Func) Call {
	if replacesEncodingJSON(f.Pkg().Path()) {
		return Call{}
	}
	isEncoder := hasAnyPrefix(f.Name(), "Marshal", "Encode", "Serialize")
	if !isEncoder && !valueflow.Publishes(lineage.FuncKey(f), f.Name()) {
		return Call{}
	}
	params := f.Signature().Params()
	for i := params.Len() - 1; i >= 0; i-- {
		if isAny(params.At(i).Type()) {
			return Call{Kind: EncodesOther, Data: i + 1}
		}
	}
	return Call{}
}
