using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.Testing.Generators;

/// <summary>
/// A seeded mutation fuzzer without coverage guidance. It makes small changes to valid inputs: it flips bits, replaces
/// bytes, truncates, splices in other inputs, inserts extreme numbers, and duplicates or drops parts.
/// VECTRON_FUZZ_SECONDS sets how long each parser is fuzzed.
/// </summary>
public sealed class Mutator(IReadOnlyList<byte[]> corpus, int seed)
{
    private static readonly byte[][] Tokens =
    [
        .. new[]
        {
            "null", "true", "[]", "{}", "\"\"", "-1", "0", "1e999", "1.5", "18446744073709551615", "18446744073709551616",
            "9223372036854775808", "-9223372036854775809", "\\u0000", "\\ud800", "\"version\":2,", "\"type\":\"", ",", "}", "]", "\n", "\uFEFF",
            "\"id\":\"00112233-4455-6677-8899-aabbccddeeff\"", "NaN",
        }.Select(Encoding.UTF8.GetBytes),
    ];

    private readonly Random random = new(seed);

    /// <summary>How many inputs a run tries even if its time is up, as on a busy machine.</summary>
    public int MinInputCount { get; init; } = 1;

    /// <summary>
    /// Fuzzes a parser until the time is up. The parser must accept each input or throw
    /// <typeparamref name="TExpectedException"/>.
    /// </summary>
    /// <returns>How many inputs were tried, and how many the parser accepted.</returns>
    public (long Tried, long Accepted) Run<TExpectedException>(Action<byte[]> parser)
        where TExpectedException : Exception
    {
        var seconds = double.TryParse(
            Environment.GetEnvironmentVariable("VECTRON_FUZZ_SECONDS"), CultureInfo.InvariantCulture, out var configured) ? configured : 0.2;
        var (tried, accepted, startTimestamp) = (0L, 0L, Stopwatch.GetTimestamp());
        for (; tried < MinInputCount || Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds < seconds; tried++)
        {
            var input = CreateMutatedInput();
            try
            {
                parser(input);
                accepted++;
            }
            catch (TExpectedException)
            {
                // The parser rejected the input with the expected exception.
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"seed {seed}, input {tried}: {Convert.ToBase64String(input)}", e);
            }
        }

        return (tried, accepted);
    }

    private byte[] CreateMutatedInput()
    {
        var input = new List<byte>(corpus[random.Next(corpus.Count)]);
        for (var remainingMutations = random.Next(1, 5); remainingMutations > 0; remainingMutations--)
        {
            Mutate(input);
        }

        return [.. input];
    }

    private void Mutate(List<byte> input)
    {
        var position = random.Next(input.Count + 1);
        var length = Math.Min(random.Next(1, 40), input.Count - position);
        switch (random.Next(9))
        {
            case 0 when position < input.Count:
                input[position] ^= (byte)(1 << random.Next(8));
                break;
            case 1 when position < input.Count:
                input[position] = (byte)random.Next(256);
                break;
            case 2:
                input.RemoveRange(position, length);
                break;
            case 3:
                input.InsertRange(random.Next(input.Count + 1), input.GetRange(position, length));
                break;
            case 4:
                input.RemoveRange(position, input.Count - position);
                break;
            case 5:
                var otherInput = corpus[random.Next(corpus.Count)];
                var start = random.Next(otherInput.Length + 1);
                input.InsertRange(position, otherInput[start..Math.Min(otherInput.Length, start + random.Next(60))]);
                break;
            case 6:
                ReplaceNumber(input, position);
                break;
            default:
                input.InsertRange(position, Tokens[random.Next(Tokens.Length)]);
                break;
        }
    }

    private void ReplaceNumber(List<byte> input, int position)
    {
        var begin = input.FindIndex(position, value => char.IsAsciiDigit((char)value));
        if (begin < 0)
        {
            return;
        }

        var end = begin;
        while (end < input.Count && char.IsAsciiDigit((char)input[end]))
        {
            end++;
        }

        input.RemoveRange(begin, end - begin);
        input.InsertRange(begin, Tokens[random.Next(5, 13)]);
    }
}
