using Grpc.Core;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// The context of one <c>DryRun</c> call. Proposed commands run on a copy of the state, and their results are
/// collected for the response.
/// </summary>
internal sealed class DryRunContext(bool includePlan, ForecastRunner forecasts, TimeProvider time)
{
    private const int MaxHistoryEntries = 1_000;
    private const int MaxWorkers = 10_000;
    private const string DryRunMethod = "/vectron.placementdriver.admin.v1.DryRunService/DryRun";

    private readonly DryRunResponse response = new() { WouldChange = false };

    /// <summary>The response, with the results collected so far.</summary>
    public DryRunResponse Response => response;

    /// <summary>Whether the call's gRPC method is <c>DryRun</c>.</summary>
    public static bool IsDryRun(ServerCallContext call) => call.Method == DryRunMethod;

    /// <summary>Creates the context of a dry run, and stores it with the call.</summary>
    /// <exception cref="InvalidOperationException">
    /// The call's gRPC method is not <c>DryRun</c>, so <see cref="Of"/> would not find the context later.
    /// </exception>
    public static DryRunContext Begin(
        ServerCallContext call, bool includePlan, ForecastRunner forecasts, TimeProvider time)
    {
        if (!IsDryRun(call))
        {
            throw new InvalidOperationException($"{call.Method} is not a dry run");
        }

        var dryRun = new DryRunContext(includePlan, forecasts, time);
        call.UserState[typeof(DryRunContext)] = dryRun;
        return dryRun;
    }

    /// <summary>Returns the call's dry-run context; null if the call is not a dry run.</summary>
    public static DryRunContext? Of(ServerCallContext call) =>
        IsDryRun(call) ? (DryRunContext)call.UserState[typeof(DryRunContext)] : null;

    /// <summary>Runs a command on a copy of the state, and adds its effects to the response.</summary>
    /// <param name="command">The command.</param>
    /// <param name="before">The state, which is not changed.</param>
    /// <param name="call">The call, whose end stops the planning.</param>
    public async Task<CommittedCommand> RunAsync(Command command, PlacementSnapshot before, ServerCallContext call)
    {
        response.Revision = before.Revision;
        var (outcome, after, changes) = CommandTrial.Run(command, before, time.GetUtcNow().ToUnixTimeMilliseconds());
        if (outcome.IsAccepted)
        {
            RecordChanges(before, after, changes!);
            if (includePlan)
            {
                List<string> waitReasons = [];
                var collections = FindCollections(command, before);
                var plan = await forecasts.RunAsync(
                    call.GetHttpContext(),
                    token => MovePlan.DescribeChange(before, after, collections, waitReasons, token),
                    call.CancellationToken);
                response.Plan.AddRange(plan);
                response.WaitReasons.AddRange(waitReasons);
                await ForecastSizesAsync(command, before, after, call);
            }
        }

        return new CommittedCommand(outcome, after);
    }

    /// <summary>Adds a message to the response.</summary>
    public void AddMessage(string message) => response.Sentences.Add(message);

    // Returns null if the command may concern any collection.
    private static IEnumerable<string>? FindCollections(Command command, PlacementSnapshot state) => command switch
    {
        CreateCollection creation => [creation.Name],
        DeleteCollection deletion => [deletion.Name],
        SetCollectionPlacement placement => [placement.Name],
        SplitCollection split => [split.Name],
        CancelSplit cancel => [cancel.Name],
        SetDeleteProtection protection => [protection.Name],
        DrainWorker drain => FindCollectionsOn(drain.WorkerId, state),
        SetWorkerMaintenance maintenance => FindCollectionsOn(maintenance.WorkerId, state),
        _ => null,
    };

    private static IEnumerable<string>? FindCollectionsOn(ulong workerId, PlacementSnapshot state) =>
        state.FindWorker(workerId)?.Shards.Select(id => state.Shards[id].Collection);

    private async Task ForecastSizesAsync(
        Command command, PlacementSnapshot before, PlacementSnapshot after, ServerCallContext call)
    {
        if (command is not (DrainWorker or DecommissionWorkers or SetWorkerPool or SetCollectionPlacement))
        {
            return;
        }

        var sizes = await forecasts.RunAsync(
            call.GetHttpContext(), token => SizeForecast.Of(before, after, token), call.CancellationToken);
        response.Warnings.AddRange(sizes.Warnings);
        response.WorkerBytes.AddRange(sizes.Workers
            .OrderByDescending(worker => Math.Abs(worker.BytesAfterwards - worker.BytesNow))
            .Take(MaxWorkers)
            .OrderBy(worker => worker.WorkerId)
            .Select(worker => new WorkerBytes
            {
                WorkerId = worker.WorkerId,
                Pool = worker.Pool,
                Now = worker.BytesNow,
                Afterwards = worker.BytesAfterwards,
            }));
    }

    private void RecordChanges(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        var newEntries = after.History.Entries.Where(entry => entry.Revision > before.Revision);
        var sentences = newEntries.Select(entry => entry.Text.ToForecast());
        response.Sentences.AddRange(sentences.Take(MaxHistoryEntries));
        response.WouldChange |= after.Revision != before.Revision;
        response.Workers += changes.Workers.Length;
        response.Collections += changes.Collections.Length;
        response.Shards += changes.Shards.Length;
    }
}
