using System.Diagnostics;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Demo;

/// <summary>Asks the driver until its answer shows what the tour waits for, and returns that answer.</summary>
internal sealed class ClusterObserver(PlacementDriverClient driver, CancellationToken cancellationToken)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits for a status that names a leader and meets a condition.</summary>
    public Task<GetClusterStatusResponse> WaitForStatusAsync(
        string goal, Func<GetClusterStatusResponse, bool> isReached) =>
        PollAsync(
            goal,
            ask: async () => (await driver.Admin.GetClusterStatusAsync(cancellationToken: cancellationToken)).Value,
            isReached: status => HasLeader(status) && isReached(status));

    public Task<GetClusterStatusResponse> WaitForLeaderAsync() => WaitForStatusAsync("a leader", _ => true);

    /// <summary>Waits until the shards of the tour's collection, as gateways see them, meet a condition.</summary>
    public async Task<IList<ShardStatus>> WaitForShardsAsync(string goal, Func<IList<ShardStatus>, bool> isReached)
    {
        var request = new GetCollectionStatusRequest { Name = Tour.Collection };
        var collection = await PollAsync(
            goal,
            ask: async () => (await driver.GetCollectionStatusAsync(request, call: null, cancellationToken)).Value,
            isReached: status => isReached(status.Shards));
        return collection.Shards;
    }

    /// <summary>Repeats a question until its answer meets a condition.</summary>
    public async Task<T> PollAsync<T>(string goal, Func<Task<T>> ask, Func<T, bool> isReached)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var answer = await ask();
            if (isReached(answer))
            {
                return answer;
            }

            if (clock.Elapsed > DemoCluster.Patience)
            {
                throw new DemoException(
                    $"it waited {clock.Elapsed.TotalSeconds:F0} s for {goal}.\nThe driver's last answer was {answer}");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private static bool HasLeader(GetClusterStatusResponse status) => status.LeaderNodeId != 0;
}
