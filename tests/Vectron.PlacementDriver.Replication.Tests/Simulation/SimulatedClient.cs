using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Sends writes and reads to random nodes, sometimes in bursts and sometimes with a short timeout. The client removes
/// some of the workers that it registered. If a removal is not acknowledged, the client retries it with the same
/// idempotency key. If an earlier attempt was applied, the retry must return that attempt's outcome.
/// </summary>
internal sealed class SimulatedClient(EventLoop loop, SimulatedCluster cluster, SimulationAudit audit, int clientId)
{
    private static readonly string RequestDigest = new('0', 64);

    private int workerCount;

    /// <summary>Set this to stop the client after its current requests.</summary>
    public bool ShouldStop { get; set; }

    public async Task RunAsync()
    {
        var meanPauseMs = loop.NextDuration(5, 200).TotalMilliseconds;
        while (!ShouldStop)
        {
            await loop.DelayAsync(loop.NextDuration(0, 2 * meanPauseMs));
            var burstSize = loop.NextBool(0.1) ? loop.Random.Next(2, 30) : 1;
            await Task.WhenAll(Enumerable.Range(0, burstSize).Select(_ => loop.NextBool(0.4) ? ReadAsync() : WriteAsync()));
        }
    }

    /// <summary>Tries a write several times, and returns whether it was acknowledged.</summary>
    public async Task<bool> WriteWithRetriesAsync()
    {
        for (var attempt = 0; attempt < 6; attempt++)
        {
            if (await ProposeAsync(CreateRegisterCommand(), key: null) is not null)
            {
                return true;
            }

            await loop.DelayAsync(TimeSpan.FromMilliseconds(500));
        }

        return false;
    }

    private async Task WriteAsync()
    {
        if (await ProposeAsync(CreateRegisterCommand(), key: null) is not { } registered || !loop.NextBool(0.3))
        {
            return;
        }

        var key = new IdempotencyKey($"remove-{registered.Outcome.Id}", RequestDigest);
        for (var attempt = 0; attempt < 10; attempt++)
        {
            if (await ProposeAsync(new RemoveWorker(registered.Outcome.Id), key) is { } removed)
            {
                audit.Require(removed.Outcome.IsAccepted, $"the removal under key {key.Value} was applied twice: {removed.Outcome.Message}");
                return;
            }

            await loop.DelayAsync(loop.NextDuration(0, 500));
        }
    }

    private RegisterWorker CreateRegisterCommand()
    {
        var name = $"worker-{clientId}-{++workerCount}";
        return new RegisterWorker($"{name}:1", $"{name}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");
    }

    // Returns null if the write was refused or its outcome is unknown.
    private async Task<AppliedProposal?> ProposeAsync(Command command, IdempotencyKey? key)
    {
        if (cluster.PickRandomNode() is not { } node)
        {
            return null;
        }

        var (id, highestSeenIndex) = (audit.NewId(), audit.HighestSeenIndex);
        using var cancellation = new CancellationTokenSource();
        var timeoutEvent = loop.Schedule(loop.NextBool(0.1) ? loop.NextDuration(1, 300) : TimeSpan.FromSeconds(20), null, "client timeout", clientId, cancellation.Cancel);
        try
        {
            using var pending = node.Queue.Enqueue(
                new StateMachine.Commands.Proposal(id, command, key), cancellation.Token);
            _ = await Task.WhenAny(pending.Completion, node.Process.Exited);
            if (!node.Process.IsAlive)
            {
                audit.RecordUnknownOutcome();
                return null;
            }

            var applied = await pending.Completion;
            audit.RecordAcknowledgedWrite(id, applied, highestSeenIndex, node);
            return applied;
        }
        catch (ReplicationException failure) when (failure.Kind is ReplicationFailure.OutcomeUnknown)
        {
            audit.RecordUnknownOutcome();
        }
        catch (ReplicationException)
        {
            audit.RecordRefusedWrite(id);
        }
        catch (OperationCanceledException)
        {
            audit.RecordUnknownOutcome();
        }
        finally
        {
            timeoutEvent.Cancel();
        }

        return null;
    }

    private async Task ReadAsync()
    {
        if (cluster.PickRandomNode() is not { } node)
        {
            return;
        }

        var highestSeenIndex = audit.HighestSeenIndex;
        try
        {
            var readTask = node.ReadAsync(CancellationToken.None);
            _ = await Task.WhenAny(readTask, node.Process.Exited);
            if (node.Process.IsAlive)
            {
                audit.RecordRead((await readTask).AppliedIndex, highestSeenIndex, node);
            }
        }
        catch (ReplicationException)
        {
            audit.RecordRefusedRead();
        }
    }
}
