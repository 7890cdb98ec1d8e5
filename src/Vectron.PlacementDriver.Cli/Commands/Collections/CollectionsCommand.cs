using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>collections</c>: lists, shows, creates, splits, protects and deletes collections.</summary>
internal static class CollectionsCommand
{
    private const string VectorsStay = "That does not erase its vectors: Vectron's workers keep them on disk";

    // A worker ignores an empty list of shards, and the driver waits only for healthy workers.
    private const string SomeShardsStay =
        "A worker with no other shard still runs one of them, and a silent worker may still have them all";

    private static readonly Option<string?> Sort = SizeOrder.CreateOption();

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command("collections", "Lists the collections and the state of their shards")
    {
        Sort,
        BuildShow(),
        CreateCollectionCommand.Build(),
        SplitCommand.Build(),
        BuildDelete(),
        BuildProtect("protect", "Protects a collection from deletion, including by gateways", isProtected: true),
        BuildProtect("unprotect", "Allows a protected collection to be deleted again", isProtected: false),
    }.WithReport(ListAsync);

    private static async Task<Report> ListAsync(Session session, CancellationToken cancellationToken)
    {
        var picture = await ClusterStateReader.FetchSummaryAsync(session, showsCollections: true, cancellationToken);
        var report = CollectionsReport.Of(picture);
        var rows = SizeOrder.Sort(report.Collections, session.Get(Sort), row => row.Vectors, row => row.Bytes);
        return report with { Collections = rows };
    }

    private static Command BuildShow()
    {
        var argument = new Argument<string?>("name")
        {
            Description = "Name of the collection (default: list all)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("show", "Shows one collection with all its fields and rules") { argument };
        return command.WithReport(async (session, cancellationToken) =>
        {
            if (session.Get(argument) is not { } name)
            {
                return await ListAsync(session, cancellationToken);
            }

            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            return await CollectionReader.FindAsync(session, name, cancellationToken)
                ?? throw new NotFoundException($"collection '{name}' does not exist");
        });
    }

    private static Command BuildProtect(string verb, string description, bool isProtected)
    {
        var name = new Argument<string>("name") { Description = "Name of the collection" };
        var command = new Command(verb, description) { name };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                SetDeleteProtection = new SetDeleteProtectionRequest
                {
                    Collection = session.GetRequired(name),
                    DeleteProtected = isProtected,
                },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                var request = change.SetDeleteProtection;
                var answer = await session.Admin.SetDeleteProtectionAsync(request, call: null, cancellationToken);
                var state = isProtected ? "is protected from deletion" : "can be deleted";
                return new ChangeCommand.Result($"{request.Collection} {state}") { Changed = answer.Changed };
            },
        }.AttachTo(command);
    }

    private static Command BuildDelete()
    {
        var name = new Argument<string>("name") { Description = "Name of the collection" };
        var ifExists = new Option<bool>("--if-exists") { Description = "Succeed if the collection does not exist" };
        var command = new Command("delete", "Deletes a collection, without erasing its vectors from disk")
        {
            name, ifExists,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                DeleteCollection = new DeleteCollectionRequest { Name = session.GetRequired(name) },
            }),
            DescribeIrreversibleEffects = async (session, cancellationToken) =>
            {
                // Check that the collection exists before asking for confirmation.
                var request = new GetCollectionStatusRequest { Name = session.GetRequired(name) };
                await session.Client.GetCollectionStatusAsync(request, call: null, cancellationToken);
                var size = await DescribeSizeAsync(session, request.Name, cancellationToken);
                return $"{request.Name} {size}. It will be deleted, which cannot be undone. {VectorsStay}.";
            },
            GetDryRunReminder = async (session, token) =>
                $"It {await DescribeSizeAsync(session, session.GetRequired(name), token)}.",
            FindDoneResult = async (session, cancellationToken) =>
            {
                var collection = session.GetRequired(name);
                var isDone = session.Get(ifExists)
                    && await CollectionReader.FindAsync(session, collection, cancellationToken) is null;
                return isDone ? CreateDeleteResult(collection, $"{collection} does not exist") : null;
            },
            Execute = DeleteAsync,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<string> DescribeSizeAsync(Session session, string name, CancellationToken token)
    {
        var picture = await session.Client.GetPictureAsync(ClusterStateReader.CreateSummaryRequest(name), null, token);
        return picture.Collections.GetValueOrDefault(name)?.Size is { } size
            ? $"holds {Plural.Of(size.Vectors, "vector")} ({Display.FormatBytes(size.Bytes)})"
            : "holds an unknown number of vectors";
    }

    private static async Task<ChangeCommand.Result> DeleteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var name = change.DeleteCollection.Name;
        await session.Client.DeleteCollectionAsync(change.DeleteCollection, call: null, cancellationToken);
        return CreateDeleteResult(name, $"{name} is deleted; the driver is taking its shards from the workers") with
        {
            Changed = true,
            FinalMessage = $"{name} is deleted, and the driver has released its shards. "
                + $"{SomeShardsStay}. {VectorsStay}",
        };
    }

    // An earlier deletion may still have shards to wait for.
    private static ChangeCommand.Result CreateDeleteResult(string name, string message) => new(
        message,
        ProgressLabel: $"retiring shards of {name}",
        CountRemaining: picture => picture.Shards.Values.Count(shard => shard.Collection == name && shard.Retiring),
        FinalMessage: message);
}
