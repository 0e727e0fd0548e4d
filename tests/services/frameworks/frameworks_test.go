package frameworks

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"connectrpc.com/connect"
	"github.com/gin-gonic/gin"
	"github.com/go-chi/chi/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/labstack/echo/v4"
	"google.golang.org/protobuf/types/known/emptypb"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

const target = "/orders/7/pay"

var (
	errRefused = errors.New("refused")
	errSilent  = errors.New("no response")
	errLate    = errors.New("failed after the response")
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// routers returns a handler in the manner of each framework, which answers with the outcome of work.
func routers[Tx any](keys *idempotency.Middleware[Tx], work func(context.Context) error) map[string]http.Handler {
	c := chi.NewRouter()
	routeChi(c, keys, func(w http.ResponseWriter, r *http.Request) error {
		err := work(r.Context())
		switch err {
		case errRefused:
			http.Error(w, "refused", http.StatusConflict)
			return nil
		case errSilent:
			return nil
		case nil, errLate:
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, "{}")
		}
		return err
	})

	e := echo.New()
	e.POST("/orders/:id/pay", func(c echo.Context) error {
		err := work(c.Request().Context())
		switch err {
		case errRefused:
			return echo.NewHTTPError(http.StatusConflict, "refused")
		case errSilent:
			return nil
		case nil, errLate:
			c.JSON(http.StatusOK, struct{}{})
		}
		return err
	}, idempotentEcho(keys, "pay"))

	gin.SetMode(gin.ReleaseMode)
	g := gin.New()
	g.POST("/orders/:id/pay", idempotentGin(keys, "pay"), func(c *gin.Context) {
		err := work(c.Request.Context())
		switch err {
		case errRefused:
			c.AbortWithError(http.StatusConflict, err)
			return
		case errSilent:
			return
		case nil, errLate:
			c.JSON(http.StatusOK, struct{}{})
		}
		if err != nil {
			c.Error(err)
		}
	})

	mux := http.NewServeMux()
	routeConnect(mux, keys, target, connect.NewUnaryHandler(target, func(ctx context.Context, _ *connect.Request[emptypb.Empty]) (*connect.Response[emptypb.Empty], error) {
		err := work(ctx)
		if err == errRefused {
			err = connect.NewError(connect.CodeAlreadyExists, err)
		}
		return connect.NewResponse(&emptypb.Empty{}), err
	}))
	return map[string]http.Handler{"chi": c, "echo": e, "gin": g, "connect": mux}
}

type shop struct {
	url  string
	pool *pgxpool.Pool
}

func newShop(t *testing.T) shop {
	url := pgtest.Shared(t).Database(t)
	pool := must(pgxpool.New(t.Context(), url))
	t.Cleanup(pool.Close)
	must(0, pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Idempotency))
	must(pool.Exec(t.Context(), string(must(os.ReadFile("db/schema.sql")))))
	return shop{url, pool}
}

func newKeys[Tx any](db pavedroad.DB[Tx]) *idempotency.Middleware[Tx] {
	return idempotency.New(db, idempotency.Options{Tenant: func(*http.Request) string { return "shop" }, Logger: slog.New(slog.DiscardHandler)})
}

// twice sends a request and its retry, and returns their statuses and the number of payments.
func (s shop) twice(t *testing.T, h http.Handler) (outcome string, answers [2]*httptest.ResponseRecorder) {
	key := idempotency.NewKey()
	for i := range answers {
		r := httptest.NewRequest(http.MethodPost, target, strings.NewReader("{}"))
		r.Header = http.Header{"Idempotency-Key": {key}, "Content-Type": {"application/json"}}
		answers[i] = httptest.NewRecorder()
		h.ServeHTTP(answers[i], r)
		outcome += fmt.Sprint(answers[i].Code, strings.Repeat(" replayed", len(answers[i].Header()["Idempotent-Replayed"])), ", ")
	}
	return fmt.Sprint(outcome, must(s.pool.Exec(t.Context(), "DELETE FROM payments")).RowsAffected(), " paid"), answers
}

func TestRecipes(t *testing.T) {
	s := newShop(t)
	keys := newKeys(pavedroad.FromPGX(s.pool))
	t.Run("pgx", func(t *testing.T) {
		testRouters(t, s, keys, func(ctx context.Context) error { return payWithPGX(ctx, keys, "7") })
	})
	t.Run("sqlc", func(t *testing.T) {
		testRouters(t, s, keys, func(ctx context.Context) error { return payWithSQLC(ctx, keys, "7") })
	})
	t.Run("gorm", func(t *testing.T) {
		orm := must(gorm.Open(postgres.Open(s.url)))
		pool := must(orm.DB())
		defer pool.Close()
		keys := newKeys(pavedroad.FromSQL(pool))
		testRouters(t, s, keys, func(ctx context.Context) error { return payWithGORM(ctx, keys, orm, "7") })
		if _, leaked := orm.Statement.ConnPool.(*sql.Tx); leaked {
			t.Error("the shared GORM handle holds a request's transaction")
		}
	})
}

func testRouters[Tx any](t *testing.T, s shop, keys *idempotency.Middleware[Tx], pay func(context.Context) error) {
	const failed = "500, 500, 0 paid"
	for ending, want := range map[error]string{nil: "200, 200 replayed, 1 paid", errRefused: "409, 409 replayed, 0 paid",
		io.EOF: failed, errSilent: failed, errLate: failed, http.ErrAbortHandler: failed} {
		for name, h := range routers(keys, func(ctx context.Context) error {
			if must(0, pay(ctx)); ending == http.ErrAbortHandler {
				panic(ending)
			}
			return ending
		}) {
			got, answers := s.twice(t, h)
			if got != want || answers[0].Body.String() != answers[1].Body.String() {
				t.Errorf("%s, %v: got %s, want %s; bodies %q and %q", name, ending, got, want, answers[0].Body, answers[1].Body)
			}
			if kind := answers[1].Header().Get("Content-Type"); ending == nil && !strings.HasPrefix(kind, "application/json") {
				t.Errorf("%s: the replay has the type %q", name, kind)
			}
		}
	}
}

func TestRecipesKeepTheErrorMapping(t *testing.T) {
	s := newShop(t)
	keys := newKeys(pavedroad.FromPGX(s.pool))
	refuse := func(ctx context.Context) error { return errors.Join(payWithPGX(ctx, keys, "7"), errRefused) }
	timeOut := func(ctx context.Context) error {
		_, err := idempotency.Call(ctx, keys, "charge", func(context.Context, string) (any, error) { return nil, io.EOF })
		return err
	}
	mapErrors := func(c *gin.Context) {
		if c.Next(); len(c.Errors) > 0 {
			c.String(http.StatusUnprocessableEntity, "no funds")
		}
	}
	withGin := func(work func(context.Context) error, inner ...gin.HandlerFunc) http.Handler {
		gin.SetMode(gin.ReleaseMode)
		g := gin.New()
		g.Use(mapErrors, idempotentGin(keys, "pay")).Use(inner...).POST(target, func(c *gin.Context) { c.Error(work(c.Request.Context())) })
		return g
	}
	withEcho := func(work func(context.Context) error, outer ...echo.MiddlewareFunc) http.Handler {
		e := echo.New()
		if e.Use(outer...); outer == nil {
			e.HTTPErrorHandler = func(_ error, c echo.Context) { c.String(http.StatusUnprocessableEntity, "no funds") }
		}
		e.POST(target, func(c echo.Context) error { return work(c.Request().Context()) }, idempotentEcho(keys, "pay"))
		return e
	}
	mapOutside := func(next echo.HandlerFunc) echo.HandlerFunc {
		return func(c echo.Context) error {
			if next(c) != nil {
				return c.String(http.StatusUnprocessableEntity, "no funds")
			}
			return nil
		}
	}
	const stored, repeated, unknown = "422, 422 replayed, 0 paid", "422, 422, 0 paid", "503, 503, 0 paid"
	for i, c := range []struct {
		router http.Handler
		want   string
	}{
		{withGin(refuse), repeated}, {withGin(refuse, mapErrors), stored}, {withGin(timeOut), unknown},
		{withEcho(refuse), stored}, {withEcho(refuse, mapOutside), repeated}, {withEcho(timeOut), unknown}, {withEcho(timeOut, mapOutside), unknown},
	} {
		got, answers := s.twice(t, c.router)
		body := answers[0].Body.String()
		hasOneBody := body == "no funds" || c.want == unknown && !strings.Contains(body, "no funds")
		if got != c.want || !hasOneBody {
			t.Errorf("router %d: got %s with %q, want %s", i, got, body, c.want)
		}
	}
}

// Services of release 0.2 use Wrap through the usual adapters.
func TestWrapTakesNoFailureForSuccess(t *testing.T) {
	s := newShop(t)
	keys := newKeys(pavedroad.FromPGX(s.pool))
	//lint:ignore SA1019 it is what is tested
	wrap := keys.Wrap
	for ending, want := range map[error]string{nil: "201, 201 replayed, 1 paid", io.EOF: "500, 500, 0 paid"} {
		e := echo.New()
		e.POST(target, func(c echo.Context) error {
			if must(0, payWithPGX(c.Request().Context(), keys, "7")); ending != nil {
				return ending
			}
			return c.String(http.StatusCreated, "paid")
		}, echo.WrapMiddleware(wrap))

		gin.SetMode(gin.ReleaseMode)
		g := gin.New()
		g.POST(target, func(c *gin.Context) {
			wrap(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				c.Request = r
				c.Next()
			})).ServeHTTP(c.Writer, c.Request)
			c.Abort()
		}, func(c *gin.Context) {
			if must(0, payWithPGX(c.Request.Context(), keys, "7")); ending != nil {
				c.AbortWithError(http.StatusInternalServerError, ending)
				return
			}
			c.String(http.StatusCreated, "paid")
		})
		for name, h := range map[string]http.Handler{"echo": e, "gin": g} {
			if got, _ := s.twice(t, h); got != want {
				t.Errorf("%s, %v: got %s, want %s", name, ending, got, want)
			}
		}
	}
}

func TestTheGuideShowsTheRecipes(t *testing.T) {
	source := string(must(os.ReadFile("routers.go"))) + string(must(os.ReadFile("stores.go")))
	guide := string(must(os.ReadFile("../../../docs/library/frameworks.md")))
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(guide, -1)
	for _, block := range blocks {
		if !strings.Contains(source, block[1]) {
			t.Errorf("this code of the guide is not tested:\n%s", block[1])
		}
	}
	if len(blocks) != 5 {
		t.Errorf("the guide prints %d recipes, want 5", len(blocks))
	}
	// The reader copies the two long recipes from the source, so the guide must name all their parts.
	for _, declared := range regexp.MustCompile(`(?m)^(?:func|type) (\w*(?i:echo|gin)\w*)`).FindAllStringSubmatch(source, -1) {
		if !strings.Contains(guide, "`"+declared[1]+"`") {
			t.Errorf("the guide does not name %s", declared[1])
		}
	}
}
