using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>A snapshot of the cluster, with the changes since the previous snapshot.</summary>
/// <param name="Step">
/// What the driver sent: the whole state, only the changes, or a confirmation that the snapshot is up to date.
/// </param>
/// <param name="Picture">The snapshot of the cluster after this update.</param>
/// <param name="Changes">
/// The changes since the previous update. If the driver sent the whole state, this contains the whole state. If the
/// driver sent a confirmation, this is empty.
/// </param>
public sealed record PictureUpdate(WatchStep Step, ClusterPicture Picture, StateView Changes)
{
    private static readonly StateView NoChanges = new();

    /// <summary>Combines the messages of a watch into snapshots.</summary>
    internal static async IAsyncEnumerable<PictureUpdate> FromResponsesAsync(
        IAsyncEnumerable<WatchResponse> responses, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var picture = ClusterPicture.Empty;
        StateView fullState = new();
        await foreach (var response in responses.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            switch (response.Step)
            {
                // The whole state, which may be split across several messages.
                case WatchStep.Picture:
                    if (response.First)
                    {
                        fullState = new StateView();
                    }

                    fullState.MergeFrom(response.State);
                    if (response.Last)
                    {
                        picture = ClusterPicture.Empty.WithChanges(fullState).WithRevisionFrom(response);
                        yield return new PictureUpdate(response.Step, picture, fullState);
                    }

                    break;

                case WatchStep.Changes:
                    picture = picture.WithChanges(response.State).WithRevisionFrom(response);
                    yield return new PictureUpdate(response.Step, picture, response.State);
                    break;

                // A confirmation that the snapshot is up to date.
                default:
                    picture = picture.WithRevisionFrom(response);
                    yield return new PictureUpdate(response.Step, picture, NoChanges);
                    break;
            }
        }
    }
}
