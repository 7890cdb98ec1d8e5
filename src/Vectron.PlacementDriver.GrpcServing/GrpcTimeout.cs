using System.Globalization;
using Microsoft.Extensions.Primitives;

namespace Vectron.PlacementDriver.GrpcServing;

/// <summary>
/// Parses the request header that holds the caller's timeout: a number and a unit
/// (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md). The protocol allows eight digits. Like the gRPC
/// library, this class accepts any 32-bit number.
/// </summary>
public static class GrpcTimeout
{
    /// <summary>The header's name.</summary>
    internal const string Header = "grpc-timeout";

    // More hours could overflow a TimeSpan.
    private const int MaxHours = 99_999_999;

    /// <summary>Reads the header.</summary>
    /// <returns>
    /// Null if the header is invalid. Zero if the timeout is zero or too short to represent. Such short timeouts do
    /// occur: a client sends a timeout of one nanosecond if its deadline expires while it is sending the request.
    /// </returns>
    public static TimeSpan? Parse(StringValues header)
    {
        var text = header.Count == 1 ? header[0] : null;
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        var digits = text.AsSpan(..^1);
        var unit = text[^1];
        if (!int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var amount))
        {
            return null;
        }

        return unit switch
        {
            'H' => TimeSpan.FromTicks(Math.Min(amount, MaxHours) * TimeSpan.TicksPerHour),
            'M' => TimeSpan.FromTicks(amount * TimeSpan.TicksPerMinute),
            'S' => TimeSpan.FromTicks(amount * TimeSpan.TicksPerSecond),
            'm' => TimeSpan.FromTicks(amount * TimeSpan.TicksPerMillisecond),
            'u' => TimeSpan.FromTicks(amount * TimeSpan.TicksPerMicrosecond),
            'n' => TimeSpan.FromTicks(amount / TimeSpan.NanosecondsPerTick),
            _ => null,
        };
    }
}
