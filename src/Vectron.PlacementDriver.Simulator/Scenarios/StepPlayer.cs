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
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<int, int> addressChanges = [];
    private readonly List<RollingRestart> restarts = [];

    /// <summary>Describes an operator action that is still in progress; null if there is none.</summary>
    public string? Unfinished => restarts.Exists(restart => !restart.IsDone) ? "not all workers were restarted in turn" : null;

    /// <summary>Starts a step now and schedules its end.</summary>
    public void Play(ScenarioStep step)
    {
        cluster.Log(step.ToString());
        switch (step.Do)
        {
            case StepKind.Create:
                Create(step.Collection);
                break;
            case StepKind.Delete:
                Delete(step.Collection);
                break;
            case StepKind.Rebalance:
                SendWithRetries(new RebalanceRequest());
                break;
            case StepKind.Set:
                cluster.Network.Set(step.Setting, step.Value);
                break;
            case StepKind.RestartInTurn:
                restarts.Add(new RollingRestart(cluster, step, SendWithRetries, StartDelay));
                restarts[^1].Next();
                break;
            case StepKind.Driver:
                InjectFault(step);
                break;
            default:
                foreach (var number in cluster.Scenario.Select(step.Workers))
                {
                    Play(step, cluster.Process(number));
                }

                break;
        }
    }

    /// <summary>Creates a collection, retrying until that succeeds.</summary>
    public void Create(string collection)
    {
        var request = new CreateCollectionRequest
        {
            Name = cluster.FullName(collection),
            Dimension = 128,
            Distance = "cosine",
        };
        cluster.Inspector.Announce(request);
        cluster.Groups.AnnounceCreation(request.Name);
        SendWithRetries(request, answer =>
        {
            if (answer.Status is StatusCode.OK or StatusCode.AlreadyExists)
            {
                cluster.Created(request.Name);
                return true;
            }

            return false;
        });
    }

    // Workers may learn of the deletion before the operator gets the answer, so the data is marked as unneeded before
    // the request is sent.
    private void Delete(string collection)
    {
        var name = cluster.FullName(collection);
        cluster.RecordDeleting(name);
        SendWithRetries(new GetCollectionStatusRequest { Name = name }, answer =>
        {
            if (answer.Response is not GetCollectionStatusResponse status)
            {
                return answer.Status == StatusCode.NotFound;
            }

            var request = new DeleteCollectionRequest { Name = name };
            cluster.Groups.RecordShardsDeleted(name, status.Shards.Select(shard => (ulong)shard.ShardId));
            cluster.Inspector.Announce(request);
            SendWithRetries(request, deleted =>
            {
                // A split may have created more shards in the meantime.
                cluster.Groups.RecordShardsDeleted(name, []);
                return deleted.Status is StatusCode.OK or StatusCode.NotFound;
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
                process.Start(StartDelay(process));
                break;
            case StepKind.Restart:
                process.Kill();
                cluster.Timeline.After(step.For, () => process.Start(StartDelay(process)));
                break;
            case StepKind.Wipe:
                process.Kill();
                process.Worker.LoseDisk();
                cluster.Timeline.After(step.For, () => process.Start(StartDelay(process)));
                break;
            case StepKind.Cut:
                ApplyForDuration(step, on => CutOff(process, on));
                break;
            case StepKind.Lie:
                ApplyForDuration(step, on => process.Worker.Lie = on ? step.Lie : WorkerLie.None);
                break;
            case StepKind.Stall:
                ApplyForDuration(step, on => process.Worker.StartsReplicas = !on);
                break;
            case StepKind.Hang:
                ApplyForDuration(step, process.Worker.Hang);
                break;
            case StepKind.Readdress:
                Readdress(process);
                break;
            case StepKind.Drain:
                Drain(process);
                break;
            case StepKind.Remove:
                process.IsLeaving = true;
                SendWithRetries(new RemoveWorkerRequest { WorkerId = IdOf(process) });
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

    private void CutOff(WorkerProcess process, bool isCutOff)
    {
        process.IsCutOff = isCutOff;
        cluster.Groups.SetCutOff(process.Id, isCutOff);
    }

    private void ApplyForDuration(ScenarioStep step, Action<bool> set)
    {
        set(true);
        if (step.For > TimeSpan.Zero)
        {
            cluster.Timeline.After(step.For, () => set(false));
        }
    }

    // The driver may refuse the drain if too few workers would remain.
    private void Drain(WorkerProcess process)
    {
        process.IsLeaving = true;
        SendWithRetries(new DrainWorkerRequest { WorkerId = IdOf(process) }, answer =>
        {
            if (answer.Status == StatusCode.FailedPrecondition)
            {
                cluster.Log($"refused: {answer.Detail}");
                cluster.Refusals++;
                process.IsLeaving = false;
            }

            return answer.Status is StatusCode.OK or StatusCode.FailedPrecondition;
        });
    }

    private void Readdress(WorkerProcess process)
    {
        var changes = addressChanges.GetValueOrDefault(process.Number) + 1;
        addressChanges[process.Number] = changes;
        process.Kill();
        process.Worker.Profile = cluster.Scenario.ProfileOf(process.Number, changes);
        process.Start(StartDelay(process));
    }

    // Staggers starts, so that processes started together do not send heartbeats in sync.
    private static TimeSpan StartDelay(WorkerProcess process) => MinStartDelay + TimeSpan.FromMilliseconds(37 * process.Number % 5000);

    private static string IdOf(WorkerProcess process) => process.Id.ToString(CultureInfo.InvariantCulture);

    private void SendWithRetries(Google.Protobuf.IMessage request) => SendWithRetries(request, answer => answer.Status == StatusCode.OK);

    private void SendWithRetries(Google.Protobuf.IMessage request, Func<DriverAnswer, bool> isDone) =>
        cluster.Network.Send("operator", request, () => false, answer =>
        {
            if (!isDone(answer))
            {
                cluster.Log($"{request.Descriptor.Name} is retried after {answer.Status}: {answer.Detail}");
                cluster.Timeline.After(RetryPause, () => SendWithRetries(request, isDone));
            }
        });
}
