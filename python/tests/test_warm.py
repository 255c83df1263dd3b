"""`stoker.warm` with real frameworks over Gloo. A disturbed run must see the samples and weights of a plain one."""

import os
import random
import signal
import time

from gangs import KILL, RELEASED
from stoker import worker
from stoker._rpc import Interrupted, call
from stoker.warm import _store
from stoker.warm._meeting import attempt_key
from warm_gangs import WarmGangTest

STEPS = 8


class WarmTest(WarmGangTest):
    def test_ddp_survives_a_fault_at_every_step(self):
        self.survives("ddp", [*range(STEPS), "end"])

    def test_accelerate_survives_a_fault_at_every_step(self):
        self.survives("accelerate", [*range(STEPS), "end"])

    def test_transformers_survives_a_fault_at_every_step(self):
        self.survives("transformers", [*range(STEPS), "evaluation", "end"])

    def test_lightning_survives_a_fault_at_every_step(self):
        self.survives("lightning", [*range(STEPS), "evaluation", "end"])

    def test_transformers_with_loader_processes_and_faults_after_the_gradients(self):
        self.survives("transformers", ["update2", "update3", "update7"], VARIANT="steps")

    def test_lightning_with_loader_processes_and_faults_after_the_gradients(self):
        self.survives("lightning", ["update2", "update3", "update7"], VARIANT="steps")

    def test_lightning_with_two_optimizers_a_stream_and_averaged_weights(self):
        self.survives("gan", range(1, STEPS))

    def test_transformers_with_a_stream_names_the_state_that_no_checkpoint_has(self):
        self.survives("stream", [1, 3, 4, 6])
        self.assertIn("no checkpoint has Counter.steps,", "".join(map(self.read, range(len(self.processes)))))

    def test_lightning_with_callbacks_and_several_loaders(self):
        self.survives("callbacks", [2, 3, 7, "save4"])

    def test_lightning_with_finetuning_and_persistent_loader_processes(self):
        expected = self.undisturbed("callbacks", workers=1)
        for member, step in enumerate((1, 3, 4, 7), 1):
            self.fault(step, 0, "hang")
            self.launch("callbacks", workers=1, STOKER_RESUME_FROM=self.checkpoint(member - 1))
            self.until(lambda member=member: len(self.events("fault")) == member)
            self.write(member, "notice", {"action": "checkpoint-and-exit"})
            self.exits(member, 75)
        self.launch("callbacks", workers=1, STOKER_RESUME_FROM=self.checkpoint(4))
        self.assertEqual(self.result(), expected)

    def test_an_error_keeps_the_exit_code_that_the_script_gives_it(self):
        self.fault(1, 1, "error")
        self.launch("callbacks")
        self.exits(1, 3, "a planted error")
        self.result()

    def test_a_sharded_model_is_told_after_its_first_step(self):
        self.gives_up("ddp", 2, "with DTensor no rank has the whole state", VARIANT="sharded")

    def test_a_state_that_cannot_be_written_is_told_and_leaves_no_file(self):
        self.gives_up("ddp", 2, "rank 0 cannot keep step 2", VARIANT="full disk")
        self.assertEqual(list(self.folder.glob("*/snapshots/new")), [])

    def test_one_rank_keeps_its_shuffled_order_through_a_preemption(self):
        expected = self.undisturbed("lightning", workers=1, EPOCHS=6)
        self.fields["peers"] = []
        self.launch("lightning", workers=1, PAUSE=0.2)
        self.reaches(5)
        self.write(1, "notice", {"action": "checkpoint-and-exit"})
        self.exits(1, 75)
        self.launch("lightning", workers=1, PAUSE=0, STOKER_RESUME_FROM=self.checkpoint(1))
        self.assertEqual(self.result(), expected)

    def test_kills_at_random_moments(self):
        draw, expected = random.Random(1), self.undisturbed("ddp", EPOCHS=40)
        self.launch("ddp", PAUSE=0.01)
        for _ in range(12):
            self.reaches(max((event["step"] for event in self.events("batch")), default=0) + 3)
            last = self.events("batch")[-1]
            if last["step"] > 100:
                break
            time.sleep(draw.random() / 50)  # Only varies the moment.
            os.kill(last["pid"], KILL)
            if draw.random() < 0.5:  # The worker fails too, while the ranks meet.
                time.sleep(draw.random() / 10)
                member = next(member for member, peer in self.peers.items() if peer["rank"] == last["rank"])
                self.start(self.add(self.remove(member, KILL), member))
        self.assertEqual(self.result(), expected)
        self.assertNotIn("cannot keep", "".join(map(self.read, range(len(self.processes)))))

    def test_several_ranks_in_a_worker(self):
        samples, results = self.undisturbed("ddp", ranks=2)
        self.fault(2, 3, "process")
        self.fault("update4", 1, "worker")
        self.launch("ddp", ranks=2)
        found = self.result()
        self.assertEqual(found[0], samples)
        # With more than two ranks the order of DDP's sums, and so the last bit, depends on the age of its buckets.
        self.assertEqual(len({result["weights"] for result in found[1].values()}), 1)
        self.assertEqual(found[1][0] | {"weights": ""}, results[0] | {"weights": ""})

    def test_a_second_training_never_gets_the_state_of_the_first(self):
        self.gives_up("gan", 121, "it is the script's second one", VARIANT="twice")

    def test_a_killed_process_is_forked_in_place_and_an_error_ends_only_its_worker(self):
        self.fault(2, 1, "process")
        self.fault(5, 0, "error")
        self.launch("ddp")
        self.exits(0, 1, "a planted error")
        self.result()
        self.assertEqual(list(self.peers), [1, 2])
        self.assertNotIn("Traceback", self.read(1))

    def test_a_request_a_move_and_a_preemption_lose_nothing(self):
        expected = self.undisturbed("ddp", EPOCHS=40)
        self.launch("ddp", PAUSE=0.05)
        self.reaches(2)
        self.write(2, "notice", {"action": "checkpoint"})
        self.until(lambda: "checkpoint --step" in self.read(2, "notify"))
        self.start(self.add(0, 2))
        self.until(lambda: "joined" in self.read(4, "notify"))
        self.remove(2)
        self.publish(2)
        self.exits(2, 0)
        self.until(lambda: "progress" in self.read(4, "notify"))
        for member in self.peers:
            self.write(member, "notice", {"action": "checkpoint-and-exit"})
        for member in self.peers:
            self.exits(member, 75)
        self.launch("ddp", PAUSE=0, STOKER_RESUME_FROM=self.checkpoint(3, 4))
        self.assertEqual(self.result(), expected)

    def test_a_survivor_saves_while_no_replacement_comes(self):
        expected = self.undisturbed("ddp")
        self.fault(5, 0, "worker")
        self.launch("ddp")
        self.exits(2, -KILL)
        self.remove(2)
        self.until(lambda: self.checkpoint(3))
        self.tearDown()
        self.launch("ddp", STOKER_RESUME_FROM=self.checkpoint(3))
        self.assertEqual(self.result(), expected)
        self.launch("ddp", workers=1)
        self.exits(6, 1, "expected format 1 and 1 ranks, found 1 and 2")

    def test_a_hanging_checkpoint_disk_does_not_hold_the_survivors(self):
        expected = self.undisturbed("ddp")
        self.prepare = lambda: setattr(_store, "_STALL_SECONDS", 0.5)
        self.fault(5, 0, "worker")
        self.launch("ddp")
        new = self.folder / f"warm-step-5.3-{self.processes[3][0].pid}.new"
        new.mkdir()
        os.mkfifo(new / "warm.json")  # Opening it blocks.
        self.exits(2, -KILL)
        self.remove(2)
        self.prints(3, "goes on without a checkpoint")
        self.start(self.add(0, 2))
        self.assertEqual(self.result(), expected)

    def test_a_checkpoint_of_0_3_0_resumes(self):
        self.resumes(RELEASED, 5)

    def test_a_checkpoint_of_0_5_0_resumes(self):
        self.resumes(RELEASED.with_name("checkpoints-0.5.0"), 3, STOKER_JOB_ID=7, STOKER_RUN_ID="1799100000000.0")

    def resumes(self, release, step, **variables):
        samples, expected = self.undisturbed("ddp")
        self.launch("ddp", STOKER_RESUME_FROM=release / f"warm-step-{step}", **variables)
        later, results = self.result()
        self.assertEqual(later, [one for one in samples if one[0] >= step])
        for key in ("scale", "batches"):  # The weights' last bits depend on the processor.
            self.assertEqual(results[0][key], expected[0][key])

    def test_an_error_that_repeats_ends_the_attempt_after_a_save(self):
        self.fault(3, 1, "always")
        self.launch("ddp")
        for member in (1, 2):
            self.exits(member, 1, "a planted error")
            self.start(self.add(self.remove(member), member))
        self.exits(0, 1, "the script failed 3 times at one step")
        self.assertRegex(self.checkpoint(0), "warm-step-3$")

    def test_a_hung_rank_prints_its_stack(self):
        self.fault(3, 1, "hang")
        self.launch("ddp")
        self.until(lambda: self.events("fault"))
        self.start(self.add(self.remove(1, signal.SIGABRT), 1))
        self.exits(1, 134, "in reach")
        self.result()

    def test_a_replacement_gets_the_compiled_code(self):
        self.seconds = 400  # It runs a C++ compiler.
        self.fault(3, 1, "worker")
        self.launch("ddp", VARIANT="compiled")
        self.exits(1, -KILL)
        self.start(self.add(self.remove(1), 1))
        self.exits(2, 0)
        for counters in self.events("compiled"):
            self.assertIn("fxgraph_cache_hit", counters)
            self.assertNotIn("fxgraph_cache_miss", counters)

    def test_ranks_that_are_no_replicas_are_told_after_their_first_step(self):
        self.gives_up("ddp", 90, "its ranks are no replicas: 0.weight differs", VARIANT="no replicas", PAUSE=0.01)

    def test_ranks_that_are_no_replicas_save_nothing_and_finish(self):
        self.launch("ddp", VARIANT="no replicas", PAUSE=0.05, EPOCHS=8)
        self.until(lambda: "no replicas" in self.read(0) + self.read(1))
        self.reaches(max(event["step"] for event in self.events("batch")) + 4)
        self.write(0, "notice", {"action": "checkpoint"})
        self.exits(0, 0)
        self.exits(1, 0)
        self.assertEqual(self.checkpoint(0), "")

    def test_replicas_that_drift_apart_stop(self):
        self.gives_up("ddp", "none", "5.bias differs between ranks", VARIANT="drift")

    def test_a_script_without_marks_is_told(self):
        self.gives_up("ddp", 12, "nor calls warm.mark", VARIANT="no marks")

    def test_a_script_that_does_not_resume_stops(self):
        self.gives_up("ddp", 3, "expected step 4, found 1", VARIANT="no resume")

    def test_weights_that_were_changed_after_the_mark_are_not_rescued(self):
        self.gives_up("ddp", 2, "the model was changed outside an optimizer's step", VARIANT="swap")

    def test_half_a_step_is_not_rescued(self):
        self.gives_up("gan", "between2", "a step has several updates")

    def test_another_version_of_a_framework_is_rescued_too(self):
        self.survives("lightning", [2], VERSION="3.0.0")

    def test_only_a_worker_with_the_token_gets_an_answer(self):
        (self.folder / "token").write_text("secret")
        self.launch("ddp", EPOCHS=10**6, PAUSE=0.1, STOKER_TOKEN_FILE=self.folder / "token")
        self.reaches(0)
        with self.assertRaisesRegex(Interrupted, "connection closed"):
            call(worker.Peer(**self.peers[0]), lambda: None, "end", attempt_key(), round="", process=0)
