using System.Collections.Immutable;
using System.IO.Compression;
using System.Text.Json;
using Google.Protobuf;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// Reads recorded traffic. Each line is a JSON object with <c>ms</c>, <c>client</c>, <c>method</c>, <c>request</c> and
/// <c>response</c>, and the lines are in time order. Files that end in .gz are decompressed.
/// </summary>
internal static class TraceFile
{
    /// <summary>Reads a whole recording, so that a damaged file stops the run before the first call.</summary>
    /// <exception cref="TraceFormatException">The file is missing, damaged or not a recording.</exception>
    public static ImmutableArray<TraceCall> Read(string path)
    {
        var line = 0;
        try
        {
            using var file = File.OpenRead(path);
            using Stream content = path.EndsWith(".gz", StringComparison.OrdinalIgnoreCase)
                ? new GZipStream(file, CompressionMode.Decompress)
                : file;
            using var reader = new StreamReader(content);
            var calls = ImmutableArray.CreateBuilder<TraceCall>();
            while (reader.ReadLine() is { } text)
            {
                line++;
                if (text.Length > 0)
                {
                    var call = ReadCall(path, line, text);
                    EnsureChronological(path, call, previous: calls.LastOrDefault());
                    calls.Add(call);
                }
            }

            if (calls.Count == 0)
            {
                throw new TraceFormatException($"{path} contains no recorded calls");
            }

            return calls.ToImmutable();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new TraceFormatException($"{path}, after line {line}: {failure.Message}", failure);
        }
    }

    private static TraceCall ReadCall(string path, int line, string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            var root = document.RootElement;
            var name = root.GetProperty("method").GetString() ?? "";
            var method = PlacementMethod.Find(name)
                ?? throw new TraceFormatException($"{path}, line {line}: unknown method '{name}'");
            var at = TimeSpan.FromMilliseconds(root.GetProperty("ms").GetInt64());
            var client = root.GetProperty("client").GetString() ?? "";
            var request = method.ParseRequest(root.GetProperty("request").GetRawText());
            return new TraceCall(line, at, client, method, request, ReadResponse(root, method));
        }
        catch (Exception parseError) when (parseError is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or InvalidProtocolBufferException or InvalidJsonException or OverflowException)
        {
            throw new TraceFormatException($"{path}, line {line}: {parseError.Message}", parseError);
        }
    }

    private static IMessage? ReadResponse(JsonElement root, PlacementMethod method)
    {
        if (!root.TryGetProperty("response", out var response))
        {
            return null;
        }

        return response.ValueKind == JsonValueKind.Object ? method.ParseResponse(response.GetRawText()) : null;
    }

    private static void EnsureChronological(string path, TraceCall call, TraceCall? previous)
    {
        if (previous is not null && call.At < previous.At)
        {
            throw new TraceFormatException(
                $"{path}, line {call.Line}: the timestamp {call.At.TotalMilliseconds} ms "
                + "is earlier than that of the previous line");
        }
    }
}
