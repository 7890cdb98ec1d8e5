using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>collections split NAME</c>: gives a collection more shards while it serves, or calls that off.</summary>
internal static class SplitCommand
{
    private const string NoBackupFolder = "The node has no backup folder, so no backup will know the new shards. "
        + "After a restore of an older backup, the workers could not keep them. Take a backup once the split is done";

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var name = new Argument<string>("name") { Description = "Name of the collection" };
        var shards = new Option<int?>("--shards")
        {
            Description = "The new number of shards: a multiple of today's, at most 4096",
        };
        var cancel = new Option<bool>("--cancel")
        {
            Description = "Call the split off; the shards that are already replaced stay so",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Split even if an estimate says that a worker's disk lacks the room",
        };
        var command = new Command("split", "Cuts each shard of a collection into equal parts, without downtime")
        {
            name, shards, cancel, force, ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption,
        };
        var isBackupWaived = false;
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = async (session, token) =>
            {
                isBackupWaived = await LacksBackupFolderAsync(session, BuildRequest(session), token);
                return isBackupWaived ? NoBackupFolder : null;
            },
            Execute = (session, change, token) => change.CancelSplit is { } request
                ? CancelAsync(session, request, token)
                : SplitAsync(session, new(change.SplitCollection) { WithoutBackup = isBackupWaived }, token),
            DryRunsFirstForWarnings = true,
            IsLongRunning = true,
            WaitOptions = [ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption],
        }.AttachTo(command);

        DryRunRequest BuildRequest(Session session) => (session.Get(shards), session.Get(cancel)) switch
        {
            ({ } count, false) => ToSplit(session.GetRequired(name), count, session.Get(force)),
            (null, true) => new() { CancelSplit = new() { Collection = session.GetRequired(name) } },
            _ => throw new UsageException("give either --shards N or --cancel"),
        };
    }

    // A dry run shows the missing backup folder as a risk, and goes on.
    private static DryRunRequest ToSplit(string name, int count, bool force) =>
        new() { SplitCollection = new() { Collection = name, Shards = count, WithoutBackup = true, Force = force } };

    // The first dry run throws every other refusal, so that the operator is not asked in vain.
    private static async Task<bool> LacksBackupFolderAsync(
        Session session, DryRunRequest change, CancellationToken token)
    {
        if (change.SplitCollection is null)
        {
            return false;
        }

        change.SkipPlan = true;
        await session.Admin.DryRunAsync(change, call: null, token);
        change.SplitCollection.WithoutBackup = false;
        try
        {
            await session.Admin.DryRunAsync(change, call: null, token);
            return false;
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            return true;
        }
    }

    private static async Task<ChangeCommand.Result> CancelAsync(
        Session session, CancelSplitRequest request, CancellationToken cancellationToken)
    {
        var answer = await session.Admin.CancelSplitAsync(request, call: null, cancellationToken);
        return new($"no split of {request.Collection} is requested any more") { Changed = answer.Changed };
    }

    private static async Task<ChangeCommand.Result> SplitAsync(
        Session session, SplitCollectionRequest request, CancellationToken cancellationToken)
    {
        // This checks the scrub's options, so it comes before the change.
        var scrub = new SplitScrub(session, TimeProvider.System);
        var answer = await session.Admin.SplitCollectionAsync(request, call: null, cancellationToken);
        var (name, shards) = (request.Collection, Plural.Of(request.Shards, "shard"));
        var result = new ChangeCommand.Result(
            Message: $"{name} will have {shards}. Each old shard needs a fresh scrub, so keep a scrubber running, "
                + "or use --wait",
            ProgressLabel: $"shards of {name} to split",
            FinalMessage: $"{name} has {shards}")
        {
            Changed = answer.Changed,
        };
        var goal = new Goal { Split = new() { Collection = name, Shards = request.Shards } };
        return new GoalWait(scrub.AskAsync, goal, TimeProvider.System)
        {
            ObstaclePrefix = "the split cannot go on; call it off with --cancel, or remove the cause: ",
        }.AddTo(result);
    }
}
