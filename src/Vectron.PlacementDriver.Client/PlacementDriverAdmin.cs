using Grpc.Core;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <summary>
/// The calls that operators use, available as <see cref="PlacementDriverClient.Admin"/>. Any node can serve them.
/// Failures and retries work as in <see cref="PlacementDriverClient"/>.
/// </summary>
/// <exception cref="PlacementDriverException">The driver refused the call, or no node answered in time.</exception>
/// <exception cref="OperationCanceledException">The caller cancelled.</exception>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>The newest format of a backup, which is the newest feature level that this library knows.</summary>
    public static uint NewestBackupVersion => 14;

    private readonly CallRunner runner;

    internal PlacementDriverAdmin(CallRunner runner) => this.runner = runner;

    /// <summary>Returns the cluster's nodes and summary counts.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetClusterStatusResponse>> GetClusterStatusAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        GetClusterStatusAsync(new GetClusterStatusRequest(), call, cancellationToken);

    /// <summary>Like the other overload, but the request can leave out the counts and the health.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetClusterStatusResponse>> GetClusterStatusAsync(
        GetClusterStatusRequest request, PlacementCallOptions? call, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(ClusterService.ClusterServiceClient.GetClusterStatus),
            CallKind.Read,
            static (node, message, options) => node.Cluster.GetClusterStatusAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns every setting with its allowed range.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetSettingsResponse>> GetSettingsAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(ClusterService.ClusterServiceClient.GetSettings),
            CallKind.Read,
            static (node, message, options) => node.Cluster.GetSettingsAsync(message, options),
            new GetSettingsRequest(),
            call,
            cancellationToken);

    /// <summary>Changes settings atomically. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<UpdateSettingsResponse>> UpdateSettingsAsync(
        UpdateSettingsRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(ClusterService.ClusterServiceClient.UpdateSettings),
            CallKind.Write,
            static (node, message, options) => node.Cluster.UpdateSettingsAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns the most recent settings changes, oldest first.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetSettingsHistoryResponse>> GetSettingsHistoryAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(ClusterService.ClusterServiceClient.GetSettingsHistory),
            CallKind.Read,
            static (node, message, options) => node.Cluster.GetSettingsHistoryAsync(message, options),
            new GetSettingsHistoryRequest(),
            call,
            cancellationToken);

    /// <summary>
    /// Takes a backup of the state at one log index, including every write acknowledged before the call. The backup is
    /// never retried. If it fails, discard the output.
    /// </summary>
    /// <param name="output">Receives the backup file. The stream is neither flushed nor closed.</param>
    /// <param name="cancellationToken">Cancels the backup.</param>
    /// <returns>The description of the backup.</returns>
    /// <exception cref="PlacementDriverException">The node failed or refused the call.</exception>
    /// <exception cref="IOException"><paramref name="output"/> cannot be written.</exception>
    public async Task<BackupDescription> TakeBackupAsync(Stream output, CancellationToken cancellationToken = default)
    {
        // The retries of this cheap call make an available node the current node.
        await GetSettingsAsync(call: null, cancellationToken).ConfigureAwait(false);
        var node = runner.Nodes.Current;
        var description = new BackupDescription();
        try
        {
            var request = new TakeBackupRequest { MaxVersion = NewestBackupVersion };
            using var call = node.Backups.TakeBackup(request, cancellationToken: cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false))
            {
                var part = call.ResponseStream.Current;
                if (part.Description is not null)
                {
                    description = part.Description;
                }

                await output.WriteAsync(part.Data.Memory, cancellationToken).ConfigureAwait(false);
            }

            return description;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var summary = $"the backup from {node.Address} was interrupted";
            var status = ConnectionFault.GetStatusCode(failure);
            var detail = ConnectionProgress.HasTimedOut(failure)
                ? node.Progress.DescribeTimeout().Message
                : ConnectionFault.Describe(failure) ?? failure.Status.Detail;
            var message = PlacementDriverException.FormatMessage(summary, status, detail);
            throw new PlacementDriverException(message, status, detail, failure)
            {
                Node = node.Address,
                Attempts = 1,
            };
        }
    }
}
