package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

// libraryUses returns the service's uses of pavedroad. An empty part stands for any.
func libraryUses(s *target, kind codefacts.UseKind, part string) []codefacts.Use {
	return slices.DeleteFunc(slices.Clone(s.read.Code.Library), func(u codefacts.Use) bool {
		return u.Kind != kind || part != "" && u.Part != part
	})
}

// libraryInboxes returns the inboxes of pavedroad that may serve a subscription.
func libraryInboxes(s *target, c service.Subscription) []codefacts.Use {
	return slices.DeleteFunc(libraryUses(s, codefacts.Constructs, "inbox"), func(u codefacts.Use) bool { return !u.Serves(c.Topic) })
}

func isIdle(u codefacts.Use) bool { return !u.Runs }

// failIdle adds a failure for each value whose loop is never started.
func failIdle(v *verdict.Sheet, uses []codefacts.Use, consequence string) {
	for _, u := range uses {
		if isIdle(u) {
			v.Fail(u.Position, "nothing calls Run, so %s", consequence)
		}
	}
}

// bypassesInbox returns the call of pavedroad's Consume for a subscription whose handler
// writes, but not to the inbox that the contract names.
func bypassesInbox(s *target, c service.Subscription) (codefacts.Use, bool) {
	table := strings.ToLower(c.Dedupe.Table[strings.LastIndexByte(c.Dedupe.Table, '.')+1:])
	for _, u := range libraryUses(s, codefacts.Subscribes, "") {
		writes := slices.ContainsFunc(u.Tables, func(t string) bool { return strings.HasSuffix(t, table) || t == "inbox" })
		if c.Dedupe.Mode == "inbox" && u.Serves(c.Topic) && len(u.Tables) > 0 && !writes {
			return u, true
		}
	}
	return codefacts.Use{}, false
}
