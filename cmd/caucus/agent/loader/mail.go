package loader

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"caucus/cmd/caucus/settings"
	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/modelfile"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/addon/lend"
	"caucus/node/addon/pack"
	"caucus/node/team"
)

// A Mail is a model file that a teammate has sent, for instance by email. With --with, its models vote as members.
type Mail struct {
	Name    string // the file's name, without its folder
	Members []*lend.SignedModel
	IsPack  bool
	Trained *train.Model // set for a file of "caucus train"
}

// ReadMail reads an untrusted model file, as written by "caucus export", "caucus pack", "caucus train" or Python's node.save.
func ReadMail(path string) (mail Mail, err error) {
	mail.Name = filepath.Base(path)
	info, err := os.Stat(path)
	if err != nil {
		return mail, fmt.Errorf("there is no file %s. %w", path, advice.RemoveModelFile)
	}
	if kind, _ := onnx.Kind(settings.StartOf(path, 100)); kind != "caucus" {
		return mail, fmt.Errorf(`%s is not a Caucus model file. Its owner can write one with "caucus export", or with node.save in Python`, mail.Name)
	}
	file, err := ReadModelFile(path)
	if err != nil {
		return mail, err
	}
	var member *lend.SignedModel
	mail.IsPack = modelfile.IsPack(file)
	switch {
	case mail.IsPack:
		mail.Members, err = packedMembers(file)
	case modelfile.IsExport(file):
		member, err = lend.ReadFile(file)
	default:
		if mail.Trained, err = train.Load(bytes.NewReader(file)); err == nil {
			member, err = lend.Trained(strings.TrimSuffix(mail.Name, filepath.Ext(path)), info.ModTime(), file, mail.Trained)
		}
	}
	if err != nil {
		return mail, fmt.Errorf("%s: %w", mail.Name, err)
	}
	if member != nil {
		mail.Members = []*lend.SignedModel{member}
	}
	return mail, nil
}

func packedMembers(file []byte) (signedModels []*lend.SignedModel, _ error) {
	members, err := pack.ReadMembers(file)
	for _, m := range members {
		signedModels = append(signedModels, lend.Unsigned(m.Name, m.Lent, m.Card, m.File, m.Model))
	}
	return signedModels, err
}

// Note returns a warning if the file holds more than "caucus export" would write, such as a whole team or its owner's
// training rows. Otherwise it returns "".
func (m Mail) Note() string {
	const trained = `%s was written by "caucus train", so it has %s. "caucus export" writes a file that reveals less`
	switch {
	case m.IsPack:
		return fmt.Sprintf("%s is a packed team. Each of its models votes as a member, and its weights are ignored", m.Name)
	case m.Trained == nil:
		return ""
	case m.Trained.KeepsRows():
		return fmt.Sprintf(trained, m.Name, "its owner's training rows")
	}
	return fmt.Sprintf(trained, m.Name, "a hash of each training row, and exact minima and maxima")
}

// CheckTarget returns an error if a model in the file predicts another target than this node's model, whose card is own.
func (m Mail) CheckTarget(own ml.Card) error {
	for _, member := range m.Members {
		if why := team.OtherTarget(own, member.Card); why != "" && own.HasTarget() {
			return fmt.Errorf("%s does not fit: %s. Or do without this file (--with)", m.Name, why)
		}
	}
	return nil
}
