using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Flags such as <c>-replication-factor</c> apply only to a new cluster. If this node was started with such a flag and
/// the cluster uses another value, this check warns once that the flag is ignored.
/// </summary>
internal sealed partial class FirstValueCheck(
    IReplicationHost replication, PlacementDriverOptions options, TimeProvider time, ILogger<FirstValueCheck> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Compares the values; false if the cluster's settings are not known yet.</summary>
    public async Task<bool> TryCompareAsync(CancellationToken cancellationToken)
    {
        if (await TryReadSettingsAsync(cancellationToken) is not { } settings)
        {
            return false;
        }

        foreach (var (name, text, setting) in options.GivenFirstValues)
        {
            var givenValue = setting.Read(options.Seed);
            var clusterValue = setting.Read(settings);
            if (givenValue != clusterValue)
            {
                Log.FirstValueIgnored(logger, name, text, clusterValue, setting.Name, givenValue);
            }
            else if (setting.Name == "shards_per_collection" && givenValue > 1)
            {
                Log.SeveralShards(logger, name, text, FanOut.Reminder);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.GivenFirstValues.IsEmpty)
        {
            return;
        }

        try
        {
            while (!await TryCompareAsync(stoppingToken))
            {
                await Task.Delay(RetryInterval, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
#pragma warning disable CA1031 // This check only gives advice, so it must not stop the node or change its exit code.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            Log.FirstValuesNotCompared(logger, exception);
        }
    }

    // The read is linearizable, because a setting may have changed while this node was down.
    private async Task<ClusterSettings?> TryReadSettingsAsync(CancellationToken cancellationToken)
    {
        if (replication.Current.Identity is null || replication.Status.LeaderNodeId == 0)
        {
            return null;
        }

        try
        {
            // A read may notice its cancellation late, and must not hold up a stop.
            var read = replication.ReadAsync(DateTime.MaxValue, cancellationToken).AsTask();
            return (await read.WaitAsync(cancellationToken)).Settings;
        }
        catch (ReplicationException)
        {
            return null;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            3003,
            LogLevel.Warning,
            "{Name} = {Text} is ignored, because it applies only to a new cluster. This cluster uses {ClusterValue}. "
            + "To change that, run 'vectron-pd settings set {Setting}={GivenValue}'")]
        public static partial void FirstValueIgnored(
            ILogger logger, string name, string text, long clusterValue, string setting, long givenValue);

        [LoggerMessage(3005, LogLevel.Information, "{Name} = {Text} divides each new collection. {Reminder}")]
        public static partial void SeveralShards(ILogger logger, string name, string text, string reminder);

        [LoggerMessage(3004, LogLevel.Warning, "The given values could not be compared with the cluster's settings")]
        public static partial void FirstValuesNotCompared(ILogger logger, Exception exception);
    }
}
