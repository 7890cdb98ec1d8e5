using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>An old state can be as large as the current one, so no cache may keep it for good.</summary>
[Collection(NonParallelCollection.Name)]
[Trait("Category", "Long")]
public sealed class OldStateTests : ServiceFixture
{
    [Theory]
    [InlineData("/debug/state")]
    [InlineData("/ui/api/feed")]
    public async Task AState_ThatWasShownOnce_IsFreedAfterAChange(string path)
    {
        var shown = ReplaceState();
        await ReadFirstLineAsync(path);

        _ = ReplaceState();

        await Eventually.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromSeconds(5));
            GC.Collect();
            return !shown.IsAlive;
        });
    }

    // A new epoch makes the state archive let go of the former state, of which it keeps only a copy.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference ReplaceState()
    {
        Replication.Restore(Replication.Current with { AssignmentsEpoch = Replication.Current.AssignmentsEpoch + 1 });
        return new WeakReference(Replication.Current);
    }

    private async Task ReadFirstLineAsync(string path)
    {
        // The feed never ends, so close its connection without draining it.
        using var http = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
        using var reader = new StreamReader(await http.GetStreamAsync(new Uri(Server.Http, path)));
        (await reader.ReadLineAsync()).Should().NotBeNullOrEmpty();
    }
}
