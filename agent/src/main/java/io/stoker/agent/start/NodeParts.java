package io.stoker.agent.start;

import io.stoker.agent.cgroup.Cell;
import io.stoker.agent.cgroup.Cgroups;
import io.stoker.agent.device.NodeDevices;
import io.stoker.agent.files.NodeUploads;
import io.stoker.agent.pipe.WorkerPipes;
import io.stoker.agent.probe.ReplicaProbes;
import io.stoker.agent.result.NodeInputs;
import io.stoker.agent.sandbox.BatchContainers;
import io.stoker.agent.sandbox.ContainerLaunch;
import io.stoker.agent.sandbox.Enclosure;
import io.stoker.agent.sandbox.WorkerEnvironment;
import io.stoker.agent.setup.SetupCache;
import io.stoker.agent.workdir.Directories;
import io.stoker.agent.workdir.GangFile;
import java.util.function.Consumer;

/// What the launches of a node share.
///
/// @param removeCell removes a worker's control groups as soon as they are empty
/// @param bootId this boot of the machine
public record NodeParts(
        Directories directories,
        GangFile gangs,
        WorkerEnvironment environment,
        Cgroups cgroups,
        Consumer<Cell> removeCell,
        NodeDevices devices,
        Enclosure enclosure,
        ContainerLaunch containers,
        BatchContainers batchContainers,
        ReplicaProbes probes,
        Attachments attachments,
        WorkerPipes pipes,
        NodeUploads uploads,
        NodeInputs inputs,
        SetupCache setups,
        String bootId) {}
