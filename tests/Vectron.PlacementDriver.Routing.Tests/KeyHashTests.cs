using System.Text;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Routing.Tests;

public sealed class KeyHashTests
{
    [Theory]
    [InlineData("", 14695981039346656037)]
    [InlineData("a", 12638187200555641996)]
    [InlineData("hello", 11831194018420276491)]
    public void Of_KnownText_ReturnsTheReferenceHash(string text, ulong expectedHash) => KeyHash.Of(text).Should().Be(expectedHash);

    [Theory]
    [InlineData("my-vector")]
    [InlineData("café")]
    public void Of_TestValueOfTheManual_ReturnsTheHashThatThePageShows(string vectorId) =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs/clients/gateway.md"))
            .Should().Contain(FormattableString.Invariant($"| `{vectorId}` | {KeyHash.Of(vectorId)} |"));

    [Theory]
    [InlineData("é")]
    [InlineData("ключ")]
    [InlineData("😀")]
    public void Of_NonAsciiText_HashesItsUtf8Bytes(string text) =>
        KeyHash.Of(text).Should().Be(KeyHash.Of(Encoding.UTF8.GetBytes(text)));

    // These lengths cover the switch from a stack buffer to a pooled buffer.
    [Theory]
    [InlineData(169)]
    [InlineData(170)]
    [InlineData(171)]
    [InlineData(512)]
    [InlineData(100_000)]
    public void Of_LongText_HashesItsUtf8Bytes(int length) =>
        KeyHash.Of(new string('ж', length)).Should().Be(KeyHash.Of(Encoding.UTF8.GetBytes(new string('ж', length))));
}
