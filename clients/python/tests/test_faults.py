"""Children that die or hang, threads, forks, signals and exits."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from shop import INVALID, PATIENCE, VALID, Case, bundle, child_of, hang

import evctl


class Faults(Case):
    def test_dead_child_is_replaced(self) -> None:
        validator = self.open()
        for _ in range(3):
            child = child_of(validator)
            os.kill(child, signal.SIGKILL)
            self.assert_works(validator)
            self.assert_reaped(child)

    def test_hung_child_gives_no_verdict(self) -> None:
        for value in VALID, bytes(1 << 20):  # the second blocks the write
            validator = self.open(timeout=0.2)
            child = hang(validator)
            self.assertRaisesRegex(evctl.NoVerdictError, "no answer within", validator.validate, "orders", value)
            self.assert_reaped(child)
            validator._sessions.current().supervisor._timeout = PATIENCE
            self.assert_works(validator)

    def test_failed_restart_names_the_cause_and_recovers(self) -> None:
        copy = shutil.copy(bundle(), bundle().with_name("copy.zip"))
        validator = self.open(bundle=copy)
        os.remove(copy)
        os.kill(child_of(validator), signal.SIGKILL)
        self.assertRaisesRegex(evctl.NoVerdictError, "copy.zip", validator.validate, "orders", VALID)
        shutil.copy(bundle(), copy)
        self.assert_works(validator)

    def test_threads_get_their_own_answers(self) -> None:
        validator = self.open()

        def ask(number: int) -> None:
            record = f'{{"order_id":"o","f{number}":1}}'
            self.assertRaisesRegex(evctl.InvalidRecordError, rf"f{number}\b", validator.validate, "orders", record)

        child = child_of(validator)
        with ThreadPoolExecutor(8) as pool:
            for number, _ in enumerate(pool.map(ask, range(1000))):
                if number == 100:
                    os.kill(child, signal.SIGKILL)

    def during_a_hang(self, validator: evctl.Validator, handler: Callable[[], object]) -> None:
        supervisor = validator._sessions.current().supervisor

        def poll(*_: object) -> None:
            if supervisor._busy:
                handler()
            else:
                signal.setitimer(signal.ITIMER_REAL, 0.1)

        self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, poll))
        hang(validator)
        poll()

    def test_answer_to_an_interrupted_record_is_dropped(self) -> None:
        validator = self.open()
        self.during_a_hang(validator, lambda: signal.default_int_handler(signal.SIGINT, None))
        self.assertRaises(KeyboardInterrupt, validator.validate, "orders", VALID)
        os.kill(child_of(validator), signal.SIGCONT)
        self.assertRaises(evctl.InvalidRecordError, validator.validate, "orders", INVALID)

    def test_signal_handler_can_validate(self) -> None:
        validator = self.open()

        def handle() -> None:
            os.kill(child_of(validator), signal.SIGCONT)
            validator.validate("orders", VALID)

        self.during_a_hang(validator, handle)
        self.assertRaises(evctl.InvalidRecordError, validator.validate, "orders", INVALID)
        self.assertEqual(validator.counts["valid"], 1)

    def test_dropped_validator_ends_its_child(self) -> None:
        self.assert_reaped(child_of(evctl.Validator(bundle())))


class Programs(Case):
    def run_program(self, mode: str, text: str) -> str:
        head = "import atexit, os, signal, sys, time, evctl\nfrom shop import *\n"
        head += "v = evctl.Validator(sys.argv[1], mode=sys.argv[2], timeout=PATIENCE, on_result=lambda o: print(o.result, flush=True))\n"
        command = [sys.executable, "-B", "-c", head + text, str(bundle()), mode]
        path = os.pathsep.join([str(Path(__file__).parent), str(Path(evctl.__file__).parents[1])])
        environment = {**os.environ, "PYTHONPATH": path}
        return subprocess.check_output(command, env=environment, text=True, timeout=PATIENCE, start_new_session=True)

    def test_fork_starts_its_own_child(self) -> None:
        program = """
first = child_of(v)
if os.fork() == 0:
    v.validate("orders", VALID)
    v.close()
    sys.exit(v.counts["valid"] != 1)
assert os.wait()[1] == 0
assert child_of(v) == first and os.waitpid(first, os.WNOHANG) == (0, 0)
v.validate("orders", VALID)
"""
        for mode in "enforce", "observe":
            self.assertEqual(self.run_program(mode, program), "valid\nvalid\n")

    def test_multiprocessing_worker_reports_its_queue(self) -> None:
        program = """
import multiprocessing
worker = multiprocessing.get_context("fork").Process(target=v.validate, args=("orders", INVALID))
worker.start()
worker.join()
"""
        self.assertEqual(self.run_program("observe", program), "observed\n")

    def test_ctrl_c_spares_the_child(self) -> None:
        program = """
first = child_of(v)
try:
    os.killpg(0, signal.SIGINT)
    time.sleep(60)
except KeyboardInterrupt:
    v.validate("orders", VALID)
assert child_of(v) == first
"""
        self.assertEqual(self.run_program("enforce", "signal.signal(signal.SIGINT, signal.default_int_handler)" + program), "valid\n")

    def test_exit_ends_a_hung_child(self) -> None:
        self.assert_reaped(int(self.run_program("enforce", "print(hang(v))")))
