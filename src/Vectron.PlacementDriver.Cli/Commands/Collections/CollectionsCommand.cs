using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>collections</c>: lists, creates, protects and deletes collections.</summary>
internal static class CollectionsCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command("collections", "Lists the collections and the state of their shards")
    {
        CreateCollectionCommand.Build(),
        BuildDelete(),
        BuildProtect("protect", "Protects a collection from deletion, including by gateways", isProtected: true),
        BuildProtect("unprotect", "Allows a protected collection to be deleted again", isProtected: false),
    }.WithReport(
        async (session, cancellationToken) =>
            CollectionsReport.Of(await ClusterStateReader.FetchWithHealthAsync(session, cancellationToken)));

    private static Command BuildProtect(string verb, string description, bool isProtected)
    {
        var name = new Argument<string>("name") { Description = "Name of the collection" };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                SetDeleteProtection = new SetDeleteProtectionRequest { Collection = session.GetRequired(name), DeleteProtected = isProtected },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.SetDeleteProtectionAsync(change.SetDeleteProtection, null, cancellationToken);
                return new ChangeCommand.Result($"{session.GetRequired(name)} {(isProtected ? "is protected from deletion" : "can be deleted")}");
            },
        }.AttachTo(new Command(verb, description) { name });
    }

    private static Command BuildDelete()
    {
        var name = new Argument<string>("name") { Description = "Name of the collection" };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest { DeleteCollection = new DeleteCollectionRequest { Name = session.GetRequired(name) } }),
            DescribeIrreversibleEffects = async (session, cancellationToken) =>
            {
                // Check that the collection exists before asking for confirmation.
                var request = new GetCollectionStatusRequest { Name = session.GetRequired(name) };
                await session.Client.GetCollectionStatusAsync(request, null, cancellationToken);
                return $"{request.Name} and all its vectors will be permanently deleted.";
            },
            Execute = async (session, change, cancellationToken) =>
            {
                var collectionName = change.DeleteCollection.Name;
                await session.Client.DeleteCollectionAsync(change.DeleteCollection, null, cancellationToken);
                return new ChangeCommand.Result(
                    $"{collectionName} is deleted; its workers are removing its shards",
                    $"retiring shards of {collectionName}",
                    picture => picture.Shards.Values.Count(shard => shard.Collection == collectionName && shard.Retiring),
                    $"{collectionName} is deleted, and its workers have removed its shards");
            },
            IsLongRunning = true,
        }.AttachTo(new Command("delete", "Deletes a collection and all its vectors") { name });
    }
}
