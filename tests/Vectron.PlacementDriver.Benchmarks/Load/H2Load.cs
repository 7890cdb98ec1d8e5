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
    // Less than 1, because h2load counts a few calls from the end of the warm-up without counting their bytes.
    private const double MinSuccessRatio = 0.98;

    /// <summary>Calls one method repeatedly and checks that the calls succeed.</summary>
    /// <exception cref="InvalidOperationException">
    /// The first call failed, h2load failed, or many calls were refused and <paramref name="allowRefusals"/> is false.
    /// </exception>
    public async Task<LoadResult> RunAsync(string address, GrpcPayload payload, LoadShape shape, bool allowRefusals = false)
    {
        var responseBytes = await ResponseSize.MeasureAsync(address, payload, cancellationToken);
        var folder = Directory.CreateTempSubdirectory("vectron-load-").FullName;
        try
        {
            var (messagePath, logPath) = (Path.Combine(folder, "message"), Path.Combine(folder, "log"));
            await File.WriteAllBytesAsync(messagePath, payload.Message, cancellationToken);
            var output = await Programs.RunAsync(BuildCommand(address, payload, shape, messagePath, logPath), cancellationToken);
            var result = ParseOutput(output, responseBytes, shape.RecordsLatencies ? LatencyLog.ReadPercentiles(logPath) : null);
            return allowRefusals || (result.SuccessesPerSecond > 0 && result.SuccessesPerSecond >= MinSuccessRatio * result.CallsPerSecond)
                ? result
                : throw new InvalidOperationException(
                    $"{payload.Path} at {address}: {result.SuccessesPerSecond:F0} of {result.CallsPerSecond:F0} calls a second succeeded:\n{output}");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private List<string> BuildCommand(string address, GrpcPayload payload, LoadShape shape, string messagePath, string logPath)
    {
        List<string> arguments =
        [
            Programs.Require("h2load", "install the Debian package nghttp2-client"),
            "-t1", Invariant($"-c{shape.Connections}"), Invariant($"-m{shape.Streams}"),
            Invariant($"-D{duration.TotalSeconds}"), Invariant($"--warm-up-time={warmUp.TotalSeconds}"),
            "-d", messagePath, "-H", "content-type: application/grpc", "-H", "te: trailers",
        ];
        if (shape.CallsPerSecond is { } rate)
        {
            arguments.Add(Invariant($"--rps={Math.Max(1, rate / shape.Connections):F2}"));
        }

        if (shape.RecordsLatencies)
        {
            arguments.Add($"--log-file={logPath}");
        }

        arguments.Add($"http://{address}{payload.Path}");
        return arguments;
    }

    private static LoadResult ParseOutput(string output, int expectedBytes, (double P50, double P99)? latencies)
    {
        var callsPerSecond = ParseNumber(CallRateRegex().Match(output).Groups[1]);
        var completedCalls = ParseNumber(DoneCountRegex().Match(output).Groups[1]);
        var receivedBytes = ParseNumber(DataBytesRegex().Match(output).Groups[1]);
        var mean = MeanTimeRegex().Match(output);
        var successRatio = completedCalls == 0 ? 0 : expectedBytes == 0 ? 1 : Math.Min(1, receivedBytes / (completedCalls * expectedBytes));
        return new LoadResult(
            callsPerSecond, callsPerSecond * successRatio, ToMilliseconds(ParseNumber(mean.Groups[1]), mean.Groups[2].Value), latencies?.P50 ?? 0, latencies?.P99 ?? 0);
    }

    private static double ToMilliseconds(double value, string unit) => unit switch
    {
        "us" => value / 1000,
        "s" => value * 1000,
        _ => value,
    };

    private static double ParseNumber(Group group) =>
        group.Success ? double.Parse(group.Value, CultureInfo.InvariantCulture) : 0;

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);

    [GeneratedRegex(@"^finished in .*, ([0-9.]+) req/s", RegexOptions.Multiline)]
    private static partial Regex CallRateRegex();

    [GeneratedRegex(@"^requests: .* (\d+) done", RegexOptions.Multiline)]
    private static partial Regex DoneCountRegex();

    [GeneratedRegex(@"^traffic: .*\((\d+)\) data", RegexOptions.Multiline)]
    private static partial Regex DataBytesRegex();

    [GeneratedRegex(@"^time for request: +\S+ +\S+ +([0-9.]+)(us|ms|s)", RegexOptions.Multiline)]
    private static partial Regex MeanTimeRegex();
}
