using Grpc.Core;
using Polly;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Sends a call to one node after another until a node answers or the call times out.</summary>
internal sealed class CallRunner : IDisposable
{
    private const string NoIdempotencyKey = "";

    // RunAsync stores each call's state in the retry pipeline's context under this key, so ShouldRetry can read it.
    private static readonly ResiliencePropertyKey<PendingCall> PendingCallKey = new("pending-call");

    private readonly PlacementDriverClientOptions options;
    private readonly TimeProvider time;
    private readonly NodeRing nodes;
    private readonly ResiliencePipeline retryPipeline;

    public CallRunner(PlacementDriverClientOptions options, TimeProvider time)
    {
        this.options = options;
        this.time = time;
        var secureConnections = options.Security is null ? null : new ConnectionSecurity(options.Security, time);
        secureConnections?.ValidateFiles();

        // A password in an address is never sent, but errors would repeat it.
        nodes = new NodeRing(
            options.Addresses.Select(SecretText.HideAddressPassword),
            address => new DriverNode(address, options, secureConnections, time));
        retryPipeline = RetryPipeline.Create(options, time, args => ShouldRetry(args.Context, args.Outcome.Exception));
    }

    public delegate AsyncUnaryCall<TResponse> Rpc<TRequest, TResponse>(
        DriverNode node, TRequest request, CallOptions rpcOptions);

    /// <summary>The driver's nodes. Each call tries the current node first.</summary>
    public NodeRing Nodes => nodes;

    public async Task<PlacementAnswer<TResponse>> RunAsync<TRequest, TResponse>(
        string method,
        CallKind kind,
        Rpc<TRequest, TResponse> rpc,
        TRequest request,
        PlacementCallOptions? call,
        CancellationToken cancellationToken)
    {
        var timeout = call?.Timeout ?? options.CallTimeout;
        var attemptTimeout = call?.AttemptTimeout ?? options.AttemptTimeout;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero, nameof(call));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(attemptTimeout, TimeSpan.Zero, nameof(call));

        var idempotencyKey = ChooseIdempotencyKey(kind, call);
        var consistency = call?.Consistency ?? options.Consistency;
        var claimedName = kind == CallKind.Read ? "" : options.ClaimedName;
        var headers = CallMetadata.CreateHeaders(consistency, idempotencyKey, claimedName);
        var pending = new PendingCall(method, kind, idempotencyKey, options.Addresses.Length, cancellationToken);

        using var timeoutSource = new CancellationTokenSource(timeout, time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeoutSource.Token, cancellationToken);
        var context = ResilienceContextPool.Shared.Get(linkedSource.Token);
        context.Properties.Set(PendingCallKey, pending);
        try
        {
            var deadline = time.GetUtcNow() + timeout;
            var input = new AttemptInput<TRequest, TResponse>(rpc, request, pending, headers, attemptTimeout, deadline);
            return await retryPipeline.ExecuteAsync(AttemptAsync, context, input).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The caller did not cancel, so the timeout did.
            throw pending.ToTimeoutException(timeout);
        }
        catch (RpcException)
        {
            // The request may have failed only because the caller or the timeout cancelled it.
            cancellationToken.ThrowIfCancellationRequested();
            throw timeoutSource.IsCancellationRequested ? pending.ToTimeoutException(timeout) : pending.ToException();
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    public void Dispose() => nodes.Dispose();

    private static bool ShouldRetry(ResilienceContext context, Exception? failure)
    {
        var pending = context.Properties.GetValue(PendingCallKey, defaultValue: null!);
        return pending.ShouldRetry(failure);
    }

    private static string ChooseIdempotencyKey(CallKind kind, PlacementCallOptions? call)
    {
        if (kind != CallKind.Write)
        {
            return NoIdempotencyKey;
        }

        return call?.IdempotencyKey ?? Guid.NewGuid().ToString("N");
    }

    // An attempt calls one node, and normally sends one request. Only if the node answers that workers are still
    // starting a new collection, the attempt asks the same node again. Failures are left to the retry pipeline.
    private async ValueTask<PlacementAnswer<TResponse>> AttemptAsync<TRequest, TResponse>(
        ResilienceContext context, AttemptInput<TRequest, TResponse> input)
    {
        var pending = input.Pending;
        var node = ChooseNode(pending);
        pending.BeginAttempt(node);
        try
        {
            while (true)
            {
                var requestDeadline = time.GetUtcNow() + input.RequestTimeout;
                var rpcOptions = input.CreateCallOptions(requestDeadline, context.CancellationToken);
                using var rpcCall = input.Send(node, input.Request, rpcOptions);
                var response = await rpcCall.ResponseAsync.ConfigureAwait(false);
                var trailers = rpcCall.GetTrailers();
                if (CallMetadata.IsStarting(trailers) && HasTimeToAskAgain(requestDeadline, input.CallDeadline))
                {
                    await Task.Delay(options.InitialBackoff, time, context.CancellationToken).ConfigureAwait(false);
                    continue;
                }

                return CallMetadata.CreateAnswer(response, node.Address, pending.Attempts, trailers);
            }
        }
        catch (RpcException failure)
        {
            var isOutOfTime =
                context.CancellationToken.IsCancellationRequested || time.GetUtcNow() >= input.CallDeadline;
            pending.RecordFailure(failure, isOutOfTime, out var isNodeFailure);
            if (isNodeFailure)
            {
                nodes.AdvancePast(node);
            }

            throw;
        }
    }

    // While a collection starts, a node holds back its answer, at most until the request's deadline. This test assumes
    // that the answer came that late, and asks whether the call then still has time for the pause.
    private bool HasTimeToAskAgain(DateTimeOffset lastRequestDeadline, DateTimeOffset callDeadline) =>
        lastRequestDeadline + options.InitialBackoff < callDeadline;

    private DriverNode ChooseNode(PendingCall pending)
    {
        if (pending.RedirectAddress is not { } leader)
        {
            return nodes.Current;
        }

        var isValid = NodeAddress.TryParse(leader, useTls: options.Security is not null, out _);
        return isValid ? nodes.GetRedirectTarget(leader) : nodes.Current;
    }

    /// <summary>What all attempts of one call share.</summary>
    /// <remarks>The request timeout is the option AttemptTimeout, which starts anew with each request.</remarks>
    private readonly record struct AttemptInput<TRequest, TResponse>(
        Rpc<TRequest, TResponse> Send,
        TRequest Request,
        PendingCall Pending,
        Metadata Headers,
        TimeSpan RequestTimeout,
        DateTimeOffset CallDeadline)
    {
        /// <summary>Creates the options of one request, which must not outlast the call.</summary>
        public CallOptions CreateCallOptions(DateTimeOffset requestDeadline, CancellationToken cancellationToken)
        {
            var earlierDeadline = requestDeadline < CallDeadline ? requestDeadline : CallDeadline;
            return new CallOptions(Headers, earlierDeadline.UtcDateTime, cancellationToken);
        }
    }
}
