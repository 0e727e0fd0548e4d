package appconfig_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/syntax/appconfig"
)

// No text leaves a placeholder or a separator in the name of a topic or a group.
func FuzzChannels(f *testing.F) {
	f.Add("a=${a}\n%prod,x.mp.messaging.incoming.\"b.c\".topics=${a},${d:e}\n")
	f.Add("spring.cloud.stream.bindings:\n  f-in-0: {destination: '${a:b}, c', group: '${g'}\n---\nspring.profiles: [x]\n")
	f.Fuzz(func(t *testing.T, text string) {
		file := &fstest.MapFile{Data: []byte(text)}
		files := fstest.MapFS{"src/main/resources/application.properties": file, "src/main/resources/application.yml": file}
		for _, c := range appconfig.Channels(appconfig.Read(files, ".")) {
			if strings.ContainsAny(c.Topic+c.Group, "${}, \n") {
				t.Errorf("got %+v", c)
			}
		}
	})
}
