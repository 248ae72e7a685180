namespace Drcm.StateMachine;

/// <summary>The words of a command line, one option after the other. The value of an option is the next word, or
/// follows <c>=</c> in the same one.</summary>
/// <param name="wrong">Makes the exception for wrong usage.</param>
public sealed class OptionWords(IReadOnlyList<string> words, Func<string, Exception> wrong)
{
    private int _next;

    /// <summary>Name of the option, or the word that stands in its place.</summary>
    public string Name { get; private set; } = "";

    /// <summary>The part of the word after <c>=</c>; null: none.</summary>
    public string? Inline { get; private set; }

    /// <summary>The word as it was typed.</summary>
    public string Word => words[_next - 1];

    public bool IsFirst => _next == 1;

    /// <summary>Goes on to the next option.</summary>
    /// <returns>False: there is none.</returns>
    public bool Next()
    {
        if (_next == words.Count)
            return false;
        var word = words[_next++];
        var equals = word.StartsWith("--", StringComparison.Ordinal) ? word.IndexOf('=', StringComparison.Ordinal) : -1;
        (Name, Inline) = equals < 0 ? (word, null) : (word[..equals], word[(equals + 1)..]);
        return true;
    }

    /// <summary>Takes the value of the present option.</summary>
    public string Value() => Inline ?? (_next < words.Count ? words[_next++] : throw wrong($"{Name} needs a value"));
}
