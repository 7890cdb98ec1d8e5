using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>freeze declare|leave</c>: starts and ends a freeze, which stops all changes.</summary>
internal static class FreezeCommand
{
    private const string ListsApplyAgain =
        "Workers will follow their assignment lists again, and delete the shards that are not listed.";

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new("freeze", "Controls the freeze that protects workers from an outdated state")
    {
        BuildDeclare(), BuildLeave(),
    };

    private static Command BuildDeclare()
    {
        var reason = SchedulingCommand.CreateReasonOption();
        var command = new Command(
            "declare",
            "Declares that the driver's state may be outdated: workers get empty assignment "
            + "lists until the freeze ends")
        {
            reason,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                DeclareRestore = new DeclareRestoreRequest { Reason = session.Get(reason) ?? "" },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                var answer = await session.Admin.DeclareRestoreAsync(change.DeclareRestore, null, cancellationToken);
                return new ChangeCommand.Result("the cluster is frozen") { Changed = answer.Changed };
            },
        }.AttachTo(command);
    }

    private static Command BuildLeave()
    {
        var force = new Option<bool>("--force")
        {
            Description =
                "End the freeze even if safety checks fail; data held only by lost or unknown members may be deleted",
        };
        var acceptLoss = new Option<bool>("--accept-loss")
        {
            Description = "Let --force delete a collection that was split after the backup",
        };
        var command = new Command(
            "leave", "Ends a freeze; new ids and epochs start above the highest values that workers have reported")
        {
            force, acceptLoss,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session =>
                session.Get(force) && session.Get(ChangeWaiter.WaitOption)
                    ? throw new UsageException("--wait never forces: give --wait or --force, not both")
                    : new DryRunRequest
                    {
                        LeaveFreeze = new() { Force = session.Get(force), AcceptLoss = session.Get(acceptLoss) },
                    }),
            DescribeIrreversibleEffects = (session, cancellationToken) =>
                DescribeLeavingIfAllowedAsync(session, session.Get(force), cancellationToken),
            GetDryRunNotes = async (session, cancellationToken) =>
            {
                var consequences = await DescribeLeavingIfAllowedAsync(session, session.Get(force), cancellationToken);
                return consequences is null ? [] : [consequences];
            },
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.LeaveFreezeAsync(change.LeaveFreeze, null, cancellationToken);
                return new ChangeCommand.Result("the cluster is no longer frozen") { Changed = true };
            },
            CreateObstacleFinder = session => token => FindObstaclesAsync(session, token),
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<string?> FindObstaclesAsync(Session session, CancellationToken cancellationToken)
    {
        var answer = await GoalWait.AskAsync(session, new Goal { FreezeMayEnd = true }, cancellationToken);
        if (answer.Verdict == GoalVerdict.Reached)
        {
            return null;
        }

        // A script without --yes must not find that out only after the wait.
        if (!Terminal.IsInteractive)
        {
            Confirmation.Require(session, ListsApplyAgain);
        }

        return answer.Reason;
    }

    // Returns null if the driver will refuse the request anyway, so that the operator is not asked to confirm.
    private static async Task<string?> DescribeLeavingIfAllowedAsync(
        Session session, bool isForced, CancellationToken cancellationToken)
    {
        var freeze = (await session.FetchSchedulingAsync(cancellationToken)).Freeze;
        if (freeze is null)
        {
            return null;
        }

        var mayLeave = freeze.Obstacles.Count == 0 || isForced;
        return mayLeave ? FormatConsequences(freeze) : null;
    }

    private static string FormatConsequences(ClusterFreeze freeze)
    {
        var text = ListsApplyAgain;
        var divergingCount = freeze.DivergingShardIds.Count;
        if (divergingCount > 0)
        {
            text += $" Number of shards that will adopt the member list reported by their leader: {divergingCount}.";
        }

        if (freeze.Obstacles.Count > 0)
        {
            var obstacles = string.Join("; ", freeze.Obstacles);
            text += $" Data held only by lost or unknown members may be deleted: {obstacles}.";
        }

        return text;
    }
}
