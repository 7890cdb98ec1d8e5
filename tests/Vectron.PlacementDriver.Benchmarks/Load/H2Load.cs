using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Benchmarks.References;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>
/// Runs h2load, nghttp2's load generator, on one thread. h2load ignores gRPC statuses, so this class derives the number
/// of successful calls from the bytes received: a refused call has no response message.
/// </summary>
internal sealed partial class H2Load(TimeSpan warmUp, TimeSpan duration, CancellationToken cancellationToken)
{
    // Allows for a few calls at the end of the warm-up that are counted although their bytes are not.
    private const double ByteTolerance = 0.98;

    /// <summary>Calls one method repeatedly and checks that the calls succeed.</summary>
    /// <exception cref="InvalidOperationException">
    /// The first call failed, h2load failed, or many calls were refused and <paramref name="mayRefuse"/> is false.
    /// </exception>
    public async Task<LoadResult> RunAsync(string address, GrpcPayload payload, LoadShape shape, bool mayRefuse = false)
    {
        var expected = await AnswerSize.OfAsync(address, payload, cancellationToken);
        var folder = Directory.CreateTempSubdirectory("vectron-load-").FullName;
        try
        {
            var (message, log) = (Path.Combine(folder, "message"), Path.Combine(folder, "log"));
            await File.WriteAllBytesAsync(message, payload.Message, cancellationToken);
            var output = await Programs.RunAsync(Command(address, payload, shape, message, log), cancellationToken);
            var result = Read(output, expected, shape.WithLatencies ? LatencyLog.Read(log) : null);
            return mayRefuse || (result.GoodPerSecond > 0 && result.GoodPerSecond >= ByteTolerance * result.CallsPerSecond)
                ? result
                : throw new InvalidOperationException(
                    $"{payload.Path} at {address}: {result.GoodPerSecond:F0} of {result.CallsPerSecond:F0} calls a second succeeded:\n{output}");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private List<string> Command(string address, GrpcPayload payload, LoadShape shape, string message, string log)
    {
        List<string> arguments =
        [
            Programs.Require("h2load", "install the Debian package nghttp2-client"),
            "-t1", Invariant($"-c{shape.Connections}"), Invariant($"-m{shape.Streams}"),
            Invariant($"-D{duration.TotalSeconds}"), Invariant($"--warm-up-time={warmUp.TotalSeconds}"),
            "-d", message, "-H", "content-type: application/grpc", "-H", "te: trailers",
        ];
        if (shape.CallsPerSecond is { } rate)
        {
            arguments.Add(Invariant($"--rps={Math.Max(1, rate / shape.Connections):F2}"));
        }

        if (shape.WithLatencies)
        {
            arguments.Add($"--log-file={log}");
        }

        arguments.Add($"http://{address}{payload.Path}");
        return arguments;
    }

    private static LoadResult Read(string output, int expectedBytes, (double P50, double P99)? latencies)
    {
        var calls = Number(CallRate().Match(output).Groups[1]);
        var done = Number(DoneCount().Match(output).Groups[1]);
        var data = Number(DataBytes().Match(output).Groups[1]);
        var mean = MeanTime().Match(output);
        var good = done == 0 ? 0 : Math.Min(1, data / (done * expectedBytes));
        return new LoadResult(
            calls, calls * good, Milliseconds(Number(mean.Groups[1]), mean.Groups[2].Value), latencies?.P50 ?? 0, latencies?.P99 ?? 0);
    }

    private static double Milliseconds(double value, string unit) => unit switch
    {
        "us" => value / 1000,
        "s" => value * 1000,
        _ => value,
    };

    private static double Number(Group group) =>
        group.Success ? double.Parse(group.Value, CultureInfo.InvariantCulture) : 0;

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);

    [GeneratedRegex(@"^finished in .*, ([0-9.]+) req/s", RegexOptions.Multiline)]
    private static partial Regex CallRate();

    [GeneratedRegex(@"^requests: .* (\d+) done", RegexOptions.Multiline)]
    private static partial Regex DoneCount();

    [GeneratedRegex(@"^traffic: .*\((\d+)\) data", RegexOptions.Multiline)]
    private static partial Regex DataBytes();

    [GeneratedRegex(@"^time for request: +\S+ +\S+ +([0-9.]+)(us|ms|s)", RegexOptions.Multiline)]
    private static partial Regex MeanTime();
}
