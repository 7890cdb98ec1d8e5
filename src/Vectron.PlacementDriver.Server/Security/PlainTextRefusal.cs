using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Sends a readable error to a client that uses plain text on a TLS listener. Otherwise the connection would just
/// close, and the node would seem to be down. The only exceptions are the <see cref="PlainTextChecks"/>.
/// </summary>
internal static class PlainTextRefusal
{
    // The first bytes of every HTTP/2 connection.
    private static readonly byte[] PrefaceStart = "PRI"u8.ToArray();

    private static readonly byte[] Http1Response =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\nthis address speaks TLS: use https\n"u8.ToArray();

    /// <summary>Passes a connection to the next handler, unless the client starts with plain text.</summary>
    /// <param name="connection">A connection whose TLS handshake has not begun.</param>
    /// <param name="timeLimit">How long the client may take to send its first bytes and read the response.</param>
    /// <param name="checks">Answers health checks; null if the listener refuses them too.</param>
    /// <param name="onRefused">Called when the client is refused.</param>
    /// <param name="next">The next handler, which starts the TLS handshake.</param>
    public static async Task InvokeAsync(
        ConnectionContext connection,
        TimeSpan timeLimit,
        PlainTextChecks? checks,
        Action onRefused,
        ConnectionDelegate next)
    {
        try
        {
            // ConnectionClosed must not cancel this: it also fires when a client has only finished sending.
            using var timeoutSource = new CancellationTokenSource(timeLimit);
            if (await PeekFirstByteAsync(connection.Transport.Input, timeoutSource.Token) is not { } firstByte)
            {
                return;
            }

            // A TLS record starts with a control character. A plain-text request starts with an upper-case method name.
            if (char.IsAsciiLetterUpper((char)firstByte))
            {
                await RespondAsync(connection, checks, onRefused, timeoutSource.Token);
                return;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The client disconnected or took too long.
            return;
        }

        await next(connection);
    }

    // Returns null if the client closes the connection without sending anything.
    private static async ValueTask<byte?> PeekFirstByteAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var read = await input.ReadAsync(cancellationToken);
        byte? firstByte = read.Buffer.IsEmpty ? null : read.Buffer.FirstSpan[0];

        // Consume nothing, so that the next reader gets the same bytes.
        input.AdvanceTo(read.Buffer.Start);
        return firstByte;
    }

    private static async Task RespondAsync(
        ConnectionContext connection, PlainTextChecks? checks, Action onRefused, CancellationToken cancellationToken)
    {
        var input = connection.Transport.Input;
        var output = connection.Transport.Output;
        var read = await input.ReadAtLeastAsync(PrefaceStart.Length, cancellationToken);
        var isHttp2 = BeginsWithHttp2Preface(read.Buffer);
        input.AdvanceTo(read.Buffer.Start);
        if (isHttp2)
        {
            onRefused();
            await Http2Refusal.SendAsync(input, output, cancellationToken);
        }
        else if (checks is not null && await checks.FindResponseAsync(connection, cancellationToken) is { } response)
        {
            _ = await output.WriteAsync(response, cancellationToken);
        }
        else
        {
            onRefused();
            _ = await output.WriteAsync(Http1Response, cancellationToken);
        }

        await output.CompleteAsync();

        // Closing a connection with unread input would discard the response.
        await DiscardInputAsync(input, cancellationToken);
    }

    private static bool BeginsWithHttp2Preface(ReadOnlySequence<byte> buffer) =>
        new SequenceReader<byte>(buffer).IsNext(PrefaceStart);

    private static async Task DiscardInputAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var read = await input.ReadAsync(cancellationToken);
        while (!read.IsCompleted)
        {
            input.AdvanceTo(read.Buffer.End);
            read = await input.ReadAsync(cancellationToken);
        }
    }
}
