using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Fetches parts of the state of scheduling. The whole would make the node check every shard.</summary>
internal static class SchedulingReader
{
    /// <summary>Fetches only the pauses and the freeze.</summary>
    public static async Task<GetSchedulingResponse> FetchPausesAndFreezeAsync(
        PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var request = new GetSchedulingRequest { SkipDoubtfulCopies = true, SkipTooLongLists = true };
        return (await admin.GetSchedulingAsync(request, call: null, cancellationToken)).Value;
    }

    /// <summary>Also fetches the workers whose lists are too long.</summary>
    public static async Task<GetSchedulingResponse> FetchWithTooLongListsAsync(
        PlacementDriverAdmin admin, PlacementCallOptions? call, CancellationToken cancellationToken) =>
        (await admin.GetSchedulingAsync(new() { SkipDoubtfulCopies = true }, call, cancellationToken)).Value;
}
