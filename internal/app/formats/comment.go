package formats

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/pullrequest"
)

// commentTimeout bounds all calls for one comment. The check's own deadline does not apply,
// so that a slow service cannot change the result.
const commentTimeout = 30 * time.Second

// ListsChanges reports whether one of the targets shows what changed in each subject.
func ListsChanges(targets []output.Target) bool {
	return hasFormat(targets, "markdown") || hasFormat(targets, output.Annotations)
}

func hasFormat(targets []output.Target, format string) bool {
	return slices.ContainsFunc(targets, func(t output.Target) bool { return t.Format == format })
}

// Comment makes a report the comment of the current pull request, and the job's summary unless
// a target has written that. project is the path of what was checked.
func Comment(project string, targets []output.Target, r *report.Report, style report.Style) error {
	var summaryErr error
	if !hasFormat(targets, output.Annotations) {
		summaryErr = appendStepSummary(r, style)
	}
	style.Blob = blobURL()
	err := withComment(project, func(ctx context.Context, comment *pullrequest.Comment) error {
		if !r.AffectsContracts {
			return comment.Delete(ctx)
		}
		var text strings.Builder
		if err := report.Markdown(&text, r, style); err != nil {
			return err
		}
		return comment.Write(ctx, text.String())
	})
	return errors.Join(summaryErr, err)
}

// RetractComment replaces the verdict of an earlier run, after a check that could not run.
func RetractComment(project string) error {
	return withComment(project, func(ctx context.Context, comment *pullrequest.Comment) error {
		if !comment.Exists() {
			return nil
		}
		return comment.Write(ctx, "### evctl: the check could not run\n\nThe job's log says why.")
	})
}

// withComment does nothing outside a pull request, so one command line serves every event.
func withComment(project string, use func(context.Context, *pullrequest.Comment) error) error {
	request := pullrequest.Current()
	if request == nil {
		return nil
	}
	project, err := filepath.Abs(project)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), commentTimeout)
	defer cancel()
	comment, err := request.Find(ctx, strings.TrimPrefix(project, request.Workspace))
	if err != nil {
		return err
	}
	return use(ctx, comment)
}
