using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Idempotency;

/// <summary>Identifies one intended write, so that a retry gets the outcome of the first attempt.</summary>
/// <param name="Value">The key that the caller chose: 1 to 128 printable ASCII characters.</param>
/// <param name="RequestDigest">SHA-256 of the request in lower-case hex. Reusing the key for a different request is rejected.</param>
public sealed record IdempotencyKey(string Value, string RequestDigest)
{
    /// <summary>The maximum length of a key, in characters.</summary>
    public const int MaxLength = 128;

    /// <summary>Validates the key.</summary>
    /// <returns>An error message that names the field, its value and the limit; null if the key is valid.</returns>
    public string? Validate()
    {
        var hasValidLength = Value.Length is >= 1 and <= MaxLength;
        if (!hasValidLength || !Value.All(IsVisibleAscii))
        {
            return $"idempotency-key {QuotedText.Of(Value)} must be 1 to 128 printable ASCII characters without spaces";
        }

        const int Sha256HexDigits = 64;
        return TextRule.ValidateHex("idempotency-key digest", RequestDigest, Sha256HexDigits);
    }

    private static bool IsVisibleAscii(char character) => character is >= '!' and <= '~';
}
