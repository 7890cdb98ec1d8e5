using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>collections create NAME</c>: creates a collection, with the cluster's default settings or with custom settings.
/// </summary>
internal static class CreateCollectionCommand
{
    private static readonly Argument<string> Name = new("name")
    {
        Description = "Name of the collection, 1 to 255 bytes",
    };

    private static readonly Option<int> Dimension = new("--dimension")
    {
        Description = "Number of dimensions per vector, 1 to 65536",
        Required = true,
    };

    private static readonly Option<string> Distance = new("--distance")
    {
        Description = "cosine, euclidean or dot",
        DefaultValueFactory = _ => "cosine",
    };

    private static readonly Option<int?> Shards = new("--shards")
    {
        Description = "Number of shards, 1 to 4096; with more than one, gateways need fan-out "
            + "(default: shards_per_collection)",
    };

    private static readonly Option<bool> Protect = new("--protect")
    {
        Description = "Protect the collection from deletion",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Create the collection even if the replication factor is an even number "
            + "or exceeds the number of eligible workers",
    };

    private static readonly Option<bool> IfNotExists = new("--if-not-exists")
    {
        Description = "Succeed if the collection exists and is as asked; otherwise name each difference",
    };

    private static readonly Option[] CustomOptions =
    [
        Shards,
        PlacementRuleOptions.ReplicationFactor,
        PlacementRuleOptions.RequiredCapabilities,
        PlacementRuleOptions.AllowedZones,
        PlacementRuleOptions.ForbiddenZones,
        PlacementRuleOptions.Pool,
        Protect,
    ];

    // This timeout is longer than a node ever waits for the routes of a new collection. A shorter timeout could make
    // the node answer before the routes are ready.
    private static readonly PlacementCallOptions PatientLookup = new() { Timeout = TimeSpan.FromMinutes(2) };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var command = new Command("create", "Creates a collection; its shards are assigned to workers immediately") { Name, Dimension, Distance };
        foreach (var option in CustomOptions.Append(Force).Append(IfNotExists))
        {
            command.Options.Add(option);
        }

        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            Execute = ExecuteAsync,
            FindDoneResult = FindExistingOrRefuseAsync,
            DryRunsFirstForWarnings = true,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    // ChangeCommand wraps every change in a DryRunRequest. Without --dry-run, ExecuteAsync sends the request inside it.
    private static DryRunRequest BuildRequest(Session session)
    {
        if (CustomOptions.Any(session.IsGiven))
        {
            return new DryRunRequest { CreateCustomCollection = BuildCustomRequest(session) };
        }

        // Prefer the plain call, because a gateway may make it too.
        var request = new CreateCollectionRequest
        {
            Name = session.GetRequired(Name),
            Dimension = session.Get(Dimension),
            Distance = session.Get(Distance),
        };
        return new DryRunRequest { CreateCollection = request };
    }

    private static CreateCustomCollectionRequest BuildCustomRequest(Session session) => new()
    {
        Name = session.GetRequired(Name),
        Dimension = session.Get(Dimension),
        Distance = session.Get(Distance),
        Shards = session.GetCountOrZero(Shards),
        Rules = new PlacementRules
        {
            ReplicationFactor = session.GetCountOrZero(PlacementRuleOptions.ReplicationFactor),
            RequiredCapabilities = { session.Get(PlacementRuleOptions.RequiredCapabilities) ?? [] },
            UseZones = { session.Get(PlacementRuleOptions.AllowedZones) ?? [] },
            AvoidZones = { session.Get(PlacementRuleOptions.ForbiddenZones) ?? [] },
            Pool = session.Get(PlacementRuleOptions.Pool) ?? "",
        },
        DeleteProtected = session.Get(Protect),
        Force = session.Get(Force),
    };

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        if (change.CreateCustomCollection is { } custom)
        {
            await session.Admin.CreateCustomCollectionAsync(custom, null, cancellationToken);
        }
        else
        {
            await session.Client.CreateCollectionAsync(change.CreateCollection, null, cancellationToken);
        }

        var name = session.GetRequired(Name);
        var reminder = session.Get(Shards) > 1 ? $". {FanOut.Reminder}" : "";
        var advice = $"; to see its shards, run {ShellCommand.Of("shards", name)}{reminder}";
        return CreateResult(session, $"{name} is created", advice) with { Changed = true };
    }

    // A script that runs again must not fail for a collection that it has made before.
    private static async Task<ChangeCommand.Result?> FindExistingOrRefuseAsync(Session session, CancellationToken token)
    {
        var existing = await FindExistingAsync(session, token);
        if (existing is null && session.Get(Shards) > 1)
        {
            await FanOutGuard.RequireAsync(session, token);
        }

        return existing;
    }

    private static async Task<ChangeCommand.Result?> FindExistingAsync(Session session, CancellationToken token)
    {
        var name = session.GetRequired(Name);
        if (!session.Get(IfNotExists) || await CollectionReader.FindAsync(session, name, token) is not { } existing)
        {
            return null;
        }

        CollectionComparison.RequireSame(existing, BuildCustomRequest(session));
        return CreateResult(session, $"{name} already exists as asked", advice: "");
    }

    private static ChangeCommand.Result CreateResult(Session session, string outcome, string advice)
    {
        var collectionName = session.GetRequired(Name);
        var finalMessage = $"{outcome}, and all its shards have a leader";
        return new ChangeCommand.Result(
            Message: outcome + advice,
            ProgressLabel: $"shards of {collectionName} without a leader",
            CountRemaining: picture => CountLeaderlessShards(picture, collectionName))
        {
            FindAbortReason = picture => picture.Collections.ContainsKey(collectionName)
                ? null
                : $"{collectionName} was created, but has been deleted meanwhile",
            CheckGoal = async (picture, token) =>
            {
                var hasLeaders = CountLeaderlessShards(picture, collectionName) == 0;
                var isReady = hasLeaders && !await MayRoutesBePendingAsync(session, collectionName, token);
                return isReady ? (ExitCode.Done, finalMessage) : null;
            },
        };
    }

    private static int CountLeaderlessShards(ClusterPicture picture, string collection) => picture.Shards.Values
        .Where(shard => shard.Collection == collection && !shard.Retiring)
        .Count(shard => shard.LeaderId == 0);

    private static async Task<bool> MayRoutesBePendingAsync(Session session, string name, CancellationToken token)
    {
        try
        {
            // A node delays this answer until the routes are ready.
            await session.Client.GetCollectionStatusAsync(new() { Name = name }, PatientLookup, token);
            return false;
        }
        catch (PlacementDriverException failure)
            when (failure.StatusCode is not (StatusCode.PermissionDenied or StatusCode.Unauthenticated))
        {
            // The failure may be temporary, so the wait goes on. If the collection is gone, the watch will show it.
            return true;
        }
    }
}
