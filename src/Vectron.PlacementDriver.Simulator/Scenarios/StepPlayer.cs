using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Applies a scenario's steps to a simulated cluster.</summary>
internal sealed class StepPlayer(SimulatedCluster cluster)
{
    private static readonly TimeSpan MinStartDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, int> addressChangeCounts = [];
    private readonly List<RollingRestart> rollingRestarts = [];

    /// <summary>Describes an operator action that is still in progress; null if there is none.</summary>
    public string? UnfinishedAction => rollingRestarts.Exists(restart => !restart.IsDone) ? "the rolling restart did not finish" : null;

    /// <summary>Starts a step now and schedules its end.</summary>
    public void Play(ScenarioStep step)
    {
        cluster.Log(step.ToString());
        switch (step.Do)
        {
            case StepKind.Create:
                CreateCollection(step.Collection, writesAtOnce: !cluster.Scenario.Idle);
                break;
            case StepKind.Delete:
                DeleteCollection(step.Collection);
                break;
            case StepKind.Rebalance:
                SendWithRetries(new RebalanceRequest());
                break;
            case StepKind.Set:
                cluster.Network.ChangeSetting(step.Setting, step.Value);
                break;
            case StepKind.SetFactor:
                cluster.Groups.RecordFactorChange(cluster.GetFullName(step.Collection), (int)step.Value);
                cluster.Network.SetReplicationFactor(cluster.GetFullName(step.Collection), (int)step.Value);
                break;
            case StepKind.RestartInTurn:
                rollingRestarts.Add(new RollingRestart(cluster, step, SendWithRetries, GetStartDelay));
                rollingRestarts[^1].RestartNextWorker();
                break;
            case StepKind.Driver:
                InjectFault(step);
                break;
            default:
                foreach (var number in cluster.Scenario.SelectWorkers(step.Workers))
                {
                    Play(step, cluster.GetProcess(number));
                }

                break;
        }
    }

    /// <summary>Creates a collection, retrying until that succeeds.</summary>
    public void CreateCollection(string collection, bool writesAtOnce = false)
    {
        var request = new CreateCollectionRequest
        {
            Name = cluster.GetFullName(collection),
            Dimension = 128,
            Distance = "cosine",
        };
        cluster.Inspector.Announce(request);
        cluster.Groups.AnnounceCreation(request.Name);
        SendWithRetries(request, result =>
        {
            if (result.Status is StatusCode.OK or StatusCode.AlreadyExists)
            {
                cluster.RecordCreated(request.Name);
                if (writesAtOnce)
                {
                    cluster.Gateway.WriteFirst(request.Name, isAccepted => cluster.Log($"the first write to '{collection}' {(isAccepted ? "was accepted" : "failed")}"));
                }

                return true;
            }

            return false;
        });
    }

    // Workers may learn of the deletion before the operator gets the response. So the shards are marked as deleted
    // before the request is sent.
    private void DeleteCollection(string collection)
    {
        var name = cluster.GetFullName(collection);
        cluster.RecordDeleting(name);
        SendWithRetries(new GetCollectionStatusRequest { Name = name }, result =>
        {
            if (result.Response is not GetCollectionStatusResponse status)
            {
                return result.Status == StatusCode.NotFound;
            }

            var request = new DeleteCollectionRequest { Name = name };
            cluster.Groups.RecordShardsDeleted(name, status.Shards.Select(shard => (ulong)shard.ShardId));
            cluster.Inspector.Announce(request);
            SendWithRetries(request, deleteResult =>
            {
                // A split may have created more shards in the meantime. This call marks them as deleted too, even
                // though the list is empty.
                cluster.Groups.RecordShardsDeleted(name, []);
                return deleteResult.Status is StatusCode.OK or StatusCode.NotFound;
            });
            return true;
        });
    }

    private void Play(ScenarioStep step, WorkerProcess process)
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
                process.Kill();
                cluster.Timeline.Schedule(step.For, () => process.Start(GetStartDelay(process)));
                break;
            case StepKind.Wipe:
                process.Kill();
                process.Worker.LoseDisk();
                cluster.Timeline.Schedule(step.For, () => process.Start(GetStartDelay(process)));
                break;
            case StepKind.Cut:
                ApplyForDuration(step, isActive => SetCutOff(process, isActive));
                break;
            case StepKind.Isolate:
                ApplyForDuration(step, process.Worker.SetIsolated);
                break;
            case StepKind.Lie:
                ApplyForDuration(step, isActive => process.Worker.Lie = isActive ? step.Lie : WorkerLie.None);
                break;
            case StepKind.Stall:
                ApplyForDuration(step, isActive => process.Worker.CanStartReplicas = !isActive);
                break;
            case StepKind.Hang:
                ApplyForDuration(step, process.Worker.SetHanging);
                break;
            case StepKind.Pause:
                process.Worker.Pause();
                break;
            case StepKind.Readdress:
                ChangeAddress(process);
                break;
            case StepKind.Drain:
                Drain(process);
                break;
            case StepKind.Remove:
                process.IsLeaving = true;
                SendWithRetries(new RemoveWorkerRequest { WorkerId = FormatWorkerId(process) });
                break;
            default:
                throw new InvalidOperationException($"{step.Do} does not apply to workers");
        }
    }

    private void InjectFault(ScenarioStep step)
    {
        if (step.Fault == DriverFault.SilentRestore)
        {
            cluster.Inspector.RecordSilentRestore();
        }

        cluster.Network.InjectFault(step.Fault, step.For);
    }

    private void SetCutOff(WorkerProcess process, bool isCutOff)
    {
        process.IsCutOff = isCutOff;
        cluster.Groups.SetCutOff(process.Id, isCutOff);
    }

    private void ApplyForDuration(ScenarioStep step, Action<bool> setActive)
    {
        setActive(true);
        if (step.For > TimeSpan.Zero)
        {
            cluster.Timeline.Schedule(step.For, () => setActive(false));
        }
    }

    // The driver may refuse the drain if too few workers would remain.
    private void Drain(WorkerProcess process)
    {
        process.IsLeaving = true;
        SendWithRetries(new DrainWorkerRequest { WorkerId = FormatWorkerId(process) }, result =>
        {
            if (result.Status == StatusCode.FailedPrecondition)
            {
                cluster.Log($"refused: {result.Detail}");
                cluster.RefusalCount++;
                process.IsLeaving = false;
            }

            return result.Status is StatusCode.OK or StatusCode.FailedPrecondition;
        });
    }

    private void ChangeAddress(WorkerProcess process)
    {
        var changes = addressChangeCounts.GetValueOrDefault(process.Number) + 1;
        addressChangeCounts[process.Number] = changes;
        process.Kill();
        process.Worker.Profile = cluster.Scenario.GetWorkerProfile(process.Number, changes);
        process.Start(GetStartDelay(process));
    }

    // Staggers starts, so that processes started together do not send heartbeats in sync.
    private static TimeSpan GetStartDelay(WorkerProcess process) => MinStartDelay + TimeSpan.FromMilliseconds(37 * process.Number % 5000);

    private static string FormatWorkerId(WorkerProcess process) => process.Id.ToString(CultureInfo.InvariantCulture);

    private void SendWithRetries(Google.Protobuf.IMessage request) => SendWithRetries(request, result => result.Status == StatusCode.OK);

    // Sends the request again and again, until isDone returns true for a result.
    private void SendWithRetries(Google.Protobuf.IMessage request, Func<DriverCallResult, bool> isDone) =>
        cluster.Network.Send("operator", request, isCutOff: () => false, result =>
        {
            if (!isDone(result))
            {
                cluster.Log($"{request.Descriptor.Name} failed with {result.Status} and will be retried: {result.Detail}");
                cluster.Timeline.Schedule(RetryDelay, () => SendWithRetries(request, isDone));
            }
        });
}
