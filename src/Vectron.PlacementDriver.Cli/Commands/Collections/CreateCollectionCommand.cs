using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>collections create NAME</c>: creates a collection, with the cluster's default settings or with custom settings.
/// </summary>
internal static class CreateCollectionCommand
{
    private static readonly Argument<string> Name = new("name") { Description = "Name of the collection, 1 to 255 bytes" };
    private static readonly Option<int> Dimension = new("--dimension") { Description = "Number of dimensions per vector, 1 to 65536", Required = true };
    private static readonly Option<string> Distance = new("--distance") { Description = "cosine, euclidean or dot", DefaultValueFactory = _ => "cosine" };
    private static readonly Option<int?> Shards = new("--shards") { Description = "Number of shards, 1 to 4096 (default: shards_per_collection)" };
    private static readonly Option<bool> Protect = new("--protect") { Description = "Protect the collection from deletion" };
    private static readonly Option<bool> Force = new("--force") { Description = "Create the collection even if the replication factor is an even number or exceeds the number of eligible workers" };

    private static readonly Option[] CustomOptions = [Shards, PlacementRuleOptions.ReplicationFactor, PlacementRuleOptions.RequiredCapabilities, PlacementRuleOptions.AllowedZones, PlacementRuleOptions.ForbiddenZones, Protect];

    // A node may delay its answer about a new collection until the routes are ready, but answers anyway shortly before
    // the call times out. This timeout exceeds the longest delay, so it never causes an early answer.
    private static readonly PlacementCallOptions PatientLookup = new() { Timeout = TimeSpan.FromMinutes(2) };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var command = new Command("create", "Creates a collection; its shards are assigned to workers immediately") { Name, Dimension, Distance };
        foreach (var option in CustomOptions.Append(Force))
        {
            command.Options.Add(option);
        }

        return new ChangeCommand { BuildRequests = ChangeCommand.SingleRequest(BuildRequest), Execute = ExecuteAsync, ShouldShowWarnings = true, IsLongRunning = true }.AttachTo(command);
    }

    private static bool HasCustomOption(Session session) =>
        CustomOptions.Any(option => session.ParseResult.GetResult(option) is { Implicit: false });

    // If no custom option is given, use CreateCollection, because every version of the driver supports that call.
    private static DryRunRequest BuildRequest(Session session) => !HasCustomOption(session)
        ? new() { CreateCollection = new CreateCollectionRequest { Name = session.GetRequired(Name), Dimension = session.Get(Dimension), Distance = session.Get(Distance) } }
        : new()
        {
            CreateCustomCollection = new CreateCustomCollectionRequest
            {
                Name = session.GetRequired(Name),
                Dimension = session.Get(Dimension),
                Distance = session.Get(Distance),
                Shards = GetCountOrZero(session, Shards),
                Rules = new PlacementRules
                {
                    ReplicationFactor = GetCountOrZero(session, PlacementRuleOptions.ReplicationFactor),
                    RequiredCapabilities = { session.Get(PlacementRuleOptions.RequiredCapabilities) ?? [] },
                    UseZones = { session.Get(PlacementRuleOptions.AllowedZones) ?? [] },
                    AvoidZones = { session.Get(PlacementRuleOptions.ForbiddenZones) ?? [] },
                },
                DeleteProtected = session.Get(Protect),
                Force = session.Get(Force),
            },
        };

    // Returns 0 for a missing option, which makes the driver use its default. So an explicit 0 is rejected.
    private static int GetCountOrZero(Session session, Option<int?> option) =>
        session.Get(option) is 0 ? throw new UsageException($"{option.Name} is 0, must be at least 1") : session.Get(option) ?? 0;

    private static async Task<ChangeCommand.Result> ExecuteAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        if (change.CreateCustomCollection is { } custom)
        {
            await session.Admin.CreateCustomCollectionAsync(custom, null, cancellationToken);
        }
        else
        {
            await session.Client.CreateCollectionAsync(change.CreateCollection, null, cancellationToken);
        }

        var collectionName = session.GetRequired(Name);
        return new ChangeCommand.Result(
            $"{collectionName} is created; to see its shards, run 'vectron-pd shards {collectionName}'",
            $"shards of {collectionName} without a leader",
            picture => picture.Shards.Values.Count(shard => shard.Collection == collectionName && !shard.Retiring && shard.LeaderId == 0),
            $"{collectionName} is created, and all its shards have a leader")
        {
            HasMoreWork = async token => !await TryWaitForRoutesAsync(session, collectionName, token),
        };
    }

    // The lookup is the wait: a node delays its answer until the routes are ready. Returns false to ask for a retry.
    private static async Task<bool> TryWaitForRoutesAsync(Session session, string name, CancellationToken token)
    {
        try
        {
            await session.Client.GetCollectionStatusAsync(new() { Name = name }, PatientLookup, token);
            return true;
        }
        catch (PlacementDriverException failure)
            when (failure.StatusCode is not (StatusCode.PermissionDenied or StatusCode.Unauthenticated))
        {
            // A collection that was deleted meanwhile leaves nothing to wait for.
            return failure.StatusCode == StatusCode.NotFound;
        }
    }
}
