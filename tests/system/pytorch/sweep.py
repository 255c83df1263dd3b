"""Runs an array and two single jobs through submitit, and checks results, states and logs."""

import submitit


def square(number: int) -> int:
    print("squaring", number)
    return number * number


def main() -> None:
    executor = submitit.AutoExecutor(folder="logs", cluster="slurm")
    executor.update_parameters(timeout_min=5, gpus_per_node=1, slurm_array_parallelism=2)
    jobs = executor.map_array(square, [2, 3, 4]) + [executor.submit(square, number) for number in (5, 6)]
    for number, job in enumerate(jobs, start=2):
        assert job.result() == number * number, job
        assert f"squaring {number}" in job.stdout(), job
    states = [job.get_info(mode="force").get("State") for job in jobs]
    assert set(states) <= {"RUNNING", "COMPLETING", "COMPLETED"}, states


if __name__ == "__main__":
    main()
