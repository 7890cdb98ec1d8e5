using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Applies a scenario's steps to a simulated cluster.</summary>
internal sealed class StepPlayer(SimulatedCluster cluster)
{
    private const int StaggerPerWorkerMs = 37;
    private const int HeartbeatIntervalMs = 5000;

    private static readonly TimeSpan MinStartDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, int> addressChangesByWorker = [];
    private readonly List<RollingRestart> rollingRestarts = [];

    /// <summary>Describes an operator action that is still in progress; null if there is none.</summary>
    public string? UnfinishedAction =>
        rollingRestarts.TrueForAll(restart => restart.IsDone) ? null : "the rolling restart did not finish";

    /// <summary>Starts a step now and schedules its end.</summary>
    public void Play(ScenarioStep step)
    {
        cluster.Log(step.ToString());
        switch (step.Do)
        {
            case StepKind.Create:
                CreateCollection(step.Collection, writesFirstVector: !cluster.Scenario.Idle);
                break;
            case StepKind.Delete:
                DeleteCollection(step.Collection);
                break;
            case StepKind.Rebalance:
                SendUntilOk(new RebalanceRequest());
                break;
            case StepKind.Set:
                cluster.Network.ChangeSetting(step.Setting, step.Value);
                break;
            case StepKind.SetFactor:
                SetReplicationFactor(step.Collection, (int)step.Value, step.AcceptLoss);
                break;
            case StepKind.RestartInTurn:
                var restart = new RollingRestart(cluster, step, SendUntilOk, GetStartDelay);
                rollingRestarts.Add(restart);
                restart.RestartNextWorker();
                break;
            case StepKind.PauseWrites:
                ApplyForDuration(step, isActive => cluster.Gateway.AreWritesPaused = isActive);
                break;
            case StepKind.UpdateVectors:
                ApplyForDuration(step, isActive => cluster.Gateway.UpdatePercent = isActive ? (int)step.Value : 0);
                break;
            case StepKind.DeleteVectors:
                ApplyForDuration(step, isActive => cluster.Gateway.DeletePercent = isActive ? (int)step.Value : 0);
                break;
            case StepKind.Scrub or StepKind.Repair:
                new ScenarioScrub(cluster, step, SendUntilOkOrAllowedError).Start();
                break;
            case StepKind.Split:
                Split(step.Collection, (int)step.Value);
                break;
            case StepKind.Decommission:
                Decommission([.. cluster.Scenario.SelectWorkers(step.Workers).Select(cluster.GetProcess)]);
                break;
            case StepKind.AddToPool:
                AddToPool(step.Pool, cluster.Scenario.SelectWorkers(step.Workers).Select(cluster.GetProcess));
                break;
            case StepKind.SetPool:
                SendOrCountRefusal(new Protocol.Admin.V1.SetPlacementRequest
                {
                    Collection = cluster.GetFullName(step.Collection),
                    Changes = new() { Pool = step.Pool },
                });
                break;
            case StepKind.PowerCut:
                foreach (var process in cluster.Processes.Where(process => process.IsUp))
                {
                    Restart(process, step.For);
                }

                break;
            case StepKind.Driver:
                InjectDriverFault(step);
                break;
            default:
                foreach (var number in cluster.Scenario.SelectWorkers(step.Workers))
                {
                    PlayOnWorker(step, cluster.GetProcess(number));
                }

                break;
        }
    }

    /// <summary>Creates a collection, retrying until that succeeds.</summary>
    public void CreateCollection(string collection, bool writesFirstVector = false)
    {
        var request = new CreateCollectionRequest
        {
            Name = cluster.GetFullName(collection),
            Dimension = 128,
            Distance = "cosine",
        };
        cluster.Inspector.Announce(request);
        cluster.Groups.AnnounceCreation(request.Name);
        SendUntilOkOrAllowedError(request, allowedError: StatusCode.AlreadyExists, onDone: _ =>
        {
            cluster.RecordCreated(request.Name);
            if (writesFirstVector)
            {
                cluster.Gateway.WriteFirst(request.Name, isAccepted => LogFirstWrite(collection, isAccepted));
            }
        });
    }

    private void LogFirstWrite(string collection, bool isAccepted)
    {
        var outcome = isAccepted ? "was accepted" : "failed";
        cluster.Log($"the first write to '{collection}' {outcome}");
    }

    private void DeleteCollection(string collection)
    {
        var name = cluster.GetFullName(collection);
        cluster.RecordDeleting(name);

        // Record the shards as deleted first, because workers may learn of the deletion before the operator does. The
        // driver's status also has the shards whose groups have not started yet.
        var statusRequest = new GetCollectionStatusRequest { Name = name };
        SendUntilOkOrAllowedError(statusRequest, allowedError: StatusCode.NotFound, onDone: result =>
        {
            if (result.Response is GetCollectionStatusResponse status)
            {
                cluster.Groups.RecordShardsDeleted(name, status.Shards.Select(shard => (ulong)shard.ShardId));
                SendDeletion(name);
            }
        });
    }

    private void SendDeletion(string name)
    {
        var request = new DeleteCollectionRequest { Name = name };
        cluster.Inspector.Announce(request);
        SendUntilDone(request, afterEachAttempt: result =>
        {
            // A split may have created more groups in the meantime.
            cluster.Groups.RecordAllGroupsDeleted(name);
            var isDone = result.Status is StatusCode.OK or StatusCode.NotFound;
            return isDone;
        });
    }

    private void SetReplicationFactor(string collection, int factor, bool acceptsLoss)
    {
        var name = cluster.GetFullName(collection);
        cluster.Groups.RecordFactorChange(name, factor);
        cluster.Network.SetReplicationFactor(name, factor, acceptsLoss);
    }

    private void Split(string collection, int shards) => SendOrCountRefusal(
        new Protocol.Admin.V1.SplitCollectionRequest
        {
            Collection = cluster.GetFullName(collection),
            Shards = shards,
            WithoutBackup = true,
        });

    private void AddToPool(string pool, IEnumerable<WorkerProcess> processes) => SendOrCountRefusal(
        new Protocol.Admin.V1.SetWorkerPoolRequest
        {
            Pool = pool,
            Workers = { processes.Select(process => process.Worker.Profile.RaftAddress) },
        });

    private void PlayOnWorker(ScenarioStep step, WorkerProcess process)
    {
        switch (step.Do)
        {
            case StepKind.Kill:
                process.Kill();
                break;
            case StepKind.Start:
                process.IsLeaving = false;
                process.Start(GetStartDelay(process));
                break;
            case StepKind.Restart:
                Restart(process, step.For);
                break;
            case StepKind.Wipe:
                Restart(process, step.For);
                process.LoseDisk();
                break;
            case StepKind.Destroy:
                process.Kill();
                process.LoseDisk();
                break;
            case StepKind.RepeatHeartbeat:
                process.RepeatNextHeartbeatAfter(step.For);
                break;
            case StepKind.Cut:
                ApplyForDuration(step, isActive => SetCutOff(process, isActive));
                break;
            case StepKind.Isolate:
                ApplyForDuration(step, process.Worker.SetIsolated);
                break;
            case StepKind.Lie:
                ApplyForDuration(step, isActive => SetLie(process, step.Lie, isActive));
                break;
            case StepKind.Stall:
                ApplyForDuration(step, isActive => process.Worker.IsStorageHung = isActive);
                break;
            case StepKind.Hang:
                ApplyForDuration(step, process.Worker.SetHanging);
                break;
            case StepKind.Slow:
                ApplyForDuration(step, isActive => process.Worker.SetApplyRate(isActive ? (int)step.Value : 0));
                break;
            case StepKind.FillDisk:
                process.Worker.FillDisk((int)step.Value);
                break;
            case StepKind.Pause:
                process.Worker.LoseLeadership();
                break;
            case StepKind.Readdress:
                ChangeAddress(process);
                break;
            case StepKind.Upgrade:
                Upgrade(process, step.For);
                break;
            case StepKind.LoseWrites:
                foreach (var shardId in process.Worker.Disk.Directories.Keys)
                {
                    cluster.Groups.LoseWrites(shardId, process.Id, (int)step.Value);
                }

                break;
            case StepKind.Drain:
                Drain(process);
                break;
            case StepKind.Undrain:
                Undrain(process);
                break;
            case StepKind.Remove:
                process.IsLeaving = true;
                SendUntilOk(new RemoveWorkerRequest { WorkerId = FormatWorkerId(process) });
                break;
            default:
                throw new InvalidOperationException($"{step.Do} does not apply to workers");
        }
    }

    private void Restart(WorkerProcess process, TimeSpan downtime)
    {
        process.Kill();
        cluster.Timeline.Schedule(downtime, () => process.Start(GetStartDelay(process)));
    }

    private void Upgrade(WorkerProcess process, TimeSpan downtime)
    {
        if (process.IsUp)
        {
            Restart(process, downtime);
        }

        process.Worker.Profile = process.Worker.Profile with { Kind = WorkerKind.FullSnapshots };
    }

    private void InjectDriverFault(ScenarioStep step)
    {
        switch (step.Fault)
        {
            case DriverFault.Backup:
                cluster.Inspector.RecordBackup();
                break;
            case DriverFault.Restore:
                cluster.Inspector.RecordRestore();
                break;
            case DriverFault.SilentRestore:
                cluster.Inspector.RecordSilentRestore();
                cluster.Groups.RecordOlderState();
                break;
            case DriverFault.ForceLeaveFreeze:
                cluster.Inspector.RecordForcedEndOfFreeze();
                cluster.Groups.RecordOlderState();
                break;
            default:
                break;
        }

        cluster.Network.InjectFault(step.Fault, step.For);
    }

    private void SetCutOff(WorkerProcess process, bool isCutOff)
    {
        process.IsCutOff = isCutOff;
        cluster.Groups.SetCutOff(process.Id, isCutOff);
    }

    private static void SetLie(WorkerProcess process, WorkerLie lie, bool isActive) =>
        process.Worker.Lie = isActive ? lie : WorkerLie.None;

    private void ApplyForDuration(ScenarioStep step, Action<bool> setActive)
    {
        setActive(true);
        var isTemporary = step.For > TimeSpan.Zero;
        if (isTemporary)
        {
            cluster.Timeline.Schedule(step.For, () => setActive(false));
        }
    }

    private void Drain(WorkerProcess process) =>
        AskToLeave([process], new DrainWorkerRequest { WorkerId = FormatWorkerId(process) });

    private void Decommission(WorkerProcess[] processes) => AskToLeave(
        processes,
        new Protocol.Admin.V1.DecommissionWorkersRequest { WorkerIds = { processes.Select(FormatWorkerId) } });

    // The driver may refuse if too few workers would remain.
    private void AskToLeave(WorkerProcess[] processes, IMessage request)
    {
        Array.ForEach(processes, process => process.IsLeaving = true);
        SendOrCountRefusal(request, onRefused: () => Array.ForEach(processes, process => process.IsLeaving = false));
    }

    private void SendOrCountRefusal(IMessage request, Action? onRefused = null) =>
        SendUntilOkOrAllowedError(request, allowedError: StatusCode.FailedPrecondition, onDone: result =>
        {
            if (result.Status == StatusCode.FailedPrecondition)
            {
                cluster.Log($"refused: {result.Detail}");
                cluster.RefusalCount++;
                onRefused?.Invoke();
            }
        });

    private void Undrain(WorkerProcess process)
    {
        process.IsLeaving = false;
        var request = new Protocol.Admin.V1.UndrainWorkerRequest { WorkerId = FormatWorkerId(process) };
        SendUntilOk(request);
    }

    private void ChangeAddress(WorkerProcess process)
    {
        var changes = addressChangesByWorker.GetValueOrDefault(process.Number) + 1;
        addressChangesByWorker[process.Number] = changes;
        process.Kill();
        var address = cluster.Scenario.GetWorkerProfile(process.Number, changes).GrpcAddress;
        process.Worker.Profile = process.Worker.Profile with { GrpcAddress = address };
        process.Start(GetStartDelay(process));
    }

    // Staggers starts, so that processes started together do not send heartbeats in sync.
    private static TimeSpan GetStartDelay(WorkerProcess process)
    {
        var staggerMs = StaggerPerWorkerMs * process.Number;
        return MinStartDelay + TimeSpan.FromMilliseconds(staggerMs % HeartbeatIntervalMs);
    }

    private static string FormatWorkerId(WorkerProcess process) => process.Id.ToString(CultureInfo.InvariantCulture);

    private void SendUntilOk(IMessage request, Action<DriverCallResult>? onDone = null) =>
        SendUntilOkOrAllowedError(request, allowedError: null, onDone);

    // Passes only the result of the last attempt to onDone.
    private void SendUntilOkOrAllowedError(
        IMessage request, StatusCode? allowedError, Action<DriverCallResult>? onDone) =>
        SendUntilDone(request, result =>
        {
            var isDone = result.Status == StatusCode.OK || result.Status == allowedError;
            if (isDone)
            {
                onDone?.Invoke(result);
            }

            return isDone;
        });

    // Repeats the request until afterEachAttempt returns true.
    private void SendUntilDone(IMessage request, Func<DriverCallResult, bool> afterEachAttempt) =>
        cluster.Network.Send("operator", request, isCutOff: () => false, result =>
        {
            var isDone = afterEachAttempt(result);
            if (isDone)
            {
                return;
            }

            cluster.Log($"{request.Descriptor.Name} failed with {result.Status} and will be retried: {result.Detail}");
            cluster.Timeline.Schedule(RetryDelay, () => SendUntilDone(request, afterEachAttempt));
        });
}
