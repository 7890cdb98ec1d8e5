using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Client = Vectron.PlacementDriver.Protocol.Peer.V1.PeerService.PeerServiceClient;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Makes calls to one peer. Each call has its own deadline. The channel uses two connections, so that snapshots, reads
/// and proposals never delay a vote or a heartbeat. Failed calls throw an <see cref="RpcException"/>.
/// </summary>
internal sealed class PeerChannel : IPeerCalls, IDisposable
{
    /// <summary>
    /// The maximum size of a snapshot chunk, in bytes. This is also the approximate size limit for a batch of entries.
    /// </summary>
    public const int ChunkSize = 1 << 20;

    private static readonly AskTermRequest EmptyAskTermRequest = new();

    private readonly PeerIdentity peer;
    private readonly LocalPeer local;
    private readonly RaftTimings timings;
    private readonly TimeProvider time;
    private readonly ConnectionProgress progress = new();
    private readonly GrpcChannel controlChannel;
    private readonly GrpcChannel bulkChannel;
    private readonly Client controlClient;
    private readonly Client bulkClient;
    private readonly Lock streamLock = new();

    // The append stream, and the metadata that it was opened with. GetOrOpenStream replaces both under streamLock.
    private AppendStream? stream;
    private CallerMetadata? streamMetadata;

    // The metadata of the latest call. GetCallerMetadata replaces it without a lock.
    private CallerMetadata? cachedMetadata;

    /// <summary>Creates the channel. It connects on first use.</summary>
    public PeerChannel(PeerIdentity peer, LocalPeer local, RaftTimings timings, TimeProvider time)
    {
        this.peer = peer;
        this.local = local;
        this.timings = timings;
        this.time = time;
        controlChannel = local.Connect(peer.NodeId, peer.Address, progress);
        bulkChannel = local.Connect(peer.NodeId, peer.Address, progress);
        controlClient = new Client(controlChannel.Intercept(progress));
        bulkClient = new Client(bulkChannel.Intercept(progress));
    }

    /// <summary>Asks whether the peer would vote for this node.</summary>
    public Task<PreVoteResponse> PreVoteAsync(VoteRequest request, TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(controlClient.PreVoteAsync, request, deadline, cancellationToken);

    /// <summary>Asks for the peer's vote.</summary>
    public Task<VoteResponse> VoteAsync(VoteRequest request, TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(controlClient.VoteAsync, request, deadline, cancellationToken);

    /// <summary>
    /// Sends entries or a heartbeat. The caller need not wait for the response before calling again. Requests reach the
    /// peer in the order of the calls.
    /// </summary>
    public async Task<AppendEntriesResponse> AppendEntriesAsync(
        AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        try
        {
            request.HasUnusedShardIds = local.HasUnusedShardIds;
            var response = GetOrOpenStream().SendAsync(PeerChecksum.Add(request));
            return RequireIntact(await response.WaitAsync(cancellationToken));
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.DeadlineExceeded && !progress.IsConnected)
        {
            throw progress.ExplainTimeout(failure.StatusCode);
        }
    }

    /// <summary>Asks the peer to start an election at once. Returns false if it declines.</summary>
    /// <param name="term">The term in which this node was the leader.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<bool> StandForElectionAsync(long term, CancellationToken cancellationToken)
    {
        var request = new StandForElectionRequest { Term = term };
        var response = await CallAsync(
            controlClient.StandForElectionAsync, request, timings.ControlCallTimeout, cancellationToken);
        return response.Standing;
    }

    /// <summary>Asks for the peer's term.</summary>
    public async Task<long> AskTermAsync(CancellationToken cancellationToken)
    {
        var response = await CallAsync(
            options => controlClient.AskTermAsync(EmptyAskTermRequest, options),
            timings.AppendTimeout,
            cancellationToken);
        return response.Term;
    }

    /// <summary>Asks the leader for the index that a linearizable read must wait for.</summary>
    /// <param name="term">
    /// This node's term. Take it after all reads that share this call have arrived. If it is the leader's term, the
    /// leader can count this node towards the majority that confirms its leadership.
    /// </param>
    /// <param name="deadline">How long the leader may take.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RpcException">
    /// FAILED_PRECONDITION when the peer is not the leader; any other status means that the call itself failed.
    /// </exception>
    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(bulkClient.ReadIndexAsync, new ReadIndexRequest { Term = term }, deadline, cancellationToken);

    /// <summary>Asks for the peer's state hashes.</summary>
    public Task<CompareStateResponse> CompareStateAsync(CompareStateRequest request, CancellationToken cancellationToken) =>
        CallAsync(bulkClient.CompareStateAsync, request, timings.CompareStateTimeout, cancellationToken);

    /// <summary>Asks for the credentials that the peer knows.</summary>
    public Task<AskCallersResponse> AskCallersAsync(
        AskCallersRequest request, TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(bulkClient.AskCallersAsync, request, deadline, cancellationToken);

    /// <summary>Passes proposals to the leader.</summary>
    /// <exception cref="RpcException">
    /// FAILED_PRECONDITION when the peer appended nothing, because it is not the leader or the request was damaged.
    /// After any other status, the outcome is unknown.
    /// </exception>
    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(bulkClient.ProposeAsync, request, deadline, cancellationToken);

    /// <summary>Asks for the peer's status.</summary>
    public Task<DescribeResponse> DescribeAsync(TimeSpan deadline, CancellationToken cancellationToken) =>
        CallAsync(options => bulkClient.DescribeAsync(new DescribeRequest(), options), deadline, cancellationToken);

    /// <summary>Opens the connection for votes if it is not open, so that an election needs no DNS. Never fails.</summary>
    public async Task PrepareForElectionAsync()
    {
        try
        {
            _ = await CallAsync(options => controlClient.DescribeAsync(new DescribeRequest(), options), timings.ControlCallTimeout, CancellationToken.None);
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // The first vote request tries again.
        }
    }

    /// <summary>Passes an operator's request to the leader. There is no deadline, because a new member may take long to catch up.</summary>
    public async Task<ChangeMembersResponse> ChangeMembersAsync(ChangeMembersRequest request, CancellationToken cancellationToken)
    {
        var metadata = GetCallerMetadata().Metadata;
        using var call = bulkClient.ChangeMembersAsync(
            PeerChecksum.Add(request.Clone()), metadata, cancellationToken: cancellationToken);
        return RequireIntact(await call.ResponseAsync);
    }

    /// <summary>
    /// Sends a snapshot in chunks. Each chunk has a timeout, but the transfer as a whole does not, because its duration
    /// depends on the size and the network.
    /// </summary>
    public async Task<InstallSnapshotResponse> InstallSnapshotAsync(
        SnapshotHeader header, Stream content, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(timings.SnapshotTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var options = new CallOptions(GetCallerMetadata().Metadata, cancellationToken: linked.Token);
            using var call = bulkClient.InstallSnapshot(options);
            await WriteSnapshotAsync(call, header, content, onChunkWritten: RestartTimeout, linked.Token);
            return RequireIntact(await call.ResponseAsync);
        }
        catch (Exception e) when ((e is RpcException or OperationCanceledException) && HasTimedOut())
        {
            var reason = $"the node made no progress for {timings.SnapshotTimeout.TotalSeconds} s";
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, reason));
        }

        void RestartTimeout() => timeout.CancelAfter(timings.SnapshotTimeout);

        bool HasTimedOut() => timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested;
    }

    /// <summary>Writes a snapshot until it is complete or the call ends. If the peer refuses it, the response says why.</summary>
    internal static async Task WriteSnapshotAsync(
        AsyncClientStreamingCall<InstallSnapshotRequest, InstallSnapshotResponse> call,
        SnapshotHeader header,
        Stream content,
        Action onChunkWritten,
        CancellationToken cancellationToken)
    {
        var buffer = new byte[ChunkSize];
        var part = new InstallSnapshotRequest { Header = PeerChecksum.Add(header) };
        while (await TryWriteAsync(part))
        {
            onChunkWritten();
            var bytesRead = await content.ReadAtLeastAsync(buffer, ChunkSize, throwOnEndOfStream: false, cancellationToken);
            if (bytesRead == 0)
            {
                await call.RequestStream.CompleteAsync();
                return;
            }

            part = new InstallSnapshotRequest { Chunk = ByteString.CopyFrom(buffer, 0, bytesRead) };
        }

        // Waits for the write or the end of the call, whichever comes first. If the peer ends the call during a write,
        // that write may never finish, even when it is cancelled.
        async Task<bool> TryWriteAsync(InstallSnapshotRequest request)
        {
            var write = call.RequestStream.WriteAsync(request, cancellationToken);
            _ = await Task.WhenAny(write, call.ResponseAsync);
            return write.IsCompletedSuccessfully;
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        lock (streamLock)
        {
            stream?.Dispose();
        }

        controlChannel.Dispose();
        bulkChannel.Dispose();
    }

    private Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request, TimeSpan deadline,
        CancellationToken cancellationToken)
        where TRequest : IMessage
        where TResponse : IMessage =>
        CallAsync(options => call(PeerChecksum.Add(request), options), deadline, cancellationToken);

    // Requests without fields need no checksum, so they use this overload directly.
    private async Task<TResponse> CallAsync<TResponse>(
        Func<CallOptions, AsyncUnaryCall<TResponse>> call, TimeSpan deadline, CancellationToken cancellationToken)
        where TResponse : IMessage
    {
        var metadata = GetCallerMetadata().Metadata;
        var expiresAt = time.GetUtcNow() + deadline;
        using var activeCall = call(new CallOptions(metadata, expiresAt.UtcDateTime, cancellationToken));
        return RequireIntact(await activeCall.ResponseAsync);
    }

    private TResponse RequireIntact<TResponse>(TResponse response)
        where TResponse : IMessage
    {
        local.Checksums.RequireIntact(response, peer.NodeId);
        return response;
    }

    private AppendStream GetOrOpenStream()
    {
        lock (streamLock)
        {
            var callerMetadata = GetCallerMetadata();
            if (stream is null || ShouldReplace(stream, callerMetadata))
            {
                stream?.Dispose();
                var call = controlClient.StreamEntries(new CallOptions(callerMetadata.Metadata));
                stream = new AppendStream(call, timings.AppendTimeout, time);
                streamMetadata = callerMetadata;
            }

            return stream;
        }
    }

    private bool ShouldReplace(AppendStream currentStream, CallerMetadata callerMetadata)
    {
        if (currentStream.HasFailed)
        {
            return true;
        }

        // A stream's metadata is fixed when it opens. Replacing a busy stream would fail its unanswered appends.
        var hasOutdatedMetadata = streamMetadata != callerMetadata;
        return hasOutdatedMetadata && currentStream.IsIdle;
    }

    // The metadata is cached, because there may be thousands of calls per second.
    private CallerMetadata GetCallerMetadata()
    {
        var caller = local.CreateCallerFor(peer);
        var cached = Volatile.Read(ref cachedMetadata);
        if (cached is null || cached.Caller != caller)
        {
            cached = new CallerMetadata(caller, PeerMetadata.Write(caller));
            Volatile.Write(ref cachedMetadata, cached);
        }

        return cached;
    }

    private sealed record CallerMetadata(PeerCaller Caller, Metadata Metadata);
}
