using System.CommandLine;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>scrub COLLECTION</c>: compares the copies of each shard by sampling, and marks the copies that lack vectors.
/// </summary>
internal static class ScrubCommand
{
    /// <summary>Builds the command. The exit code is 7 if a copy has a problem or could not be checked.</summary>
    public static Command Build()
    {
        var collection = new Argument<string>("collection") { Description = "The collection" };
        return new Command("scrub", "Compares a collection's replicas by sampling, and marks incomplete ones so that routes avoid them")
        {
            collection, ScrubOptions.SearchesOption, ScrubOptions.RateOption, ChangeCommand.DryRun,
        }.WithReport(async (session, cancellationToken) =>
        {
            var options = ScrubOptions.Of(session);
            var listing = await CopyListing.ReadAsync(session.Admin, new DescribeCopiesRequest { Collection = session.GetRequired(collection) }, cancellationToken);
            return await Scrubber.RunAsync(session.Client, listing.Shards, options, session.Get(ChangeCommand.DryRun), cancellationToken);
        });
    }
}
