package onnx

import (
	"math"

	"gonum.org/v1/gonum/floats"
)

// classifier returns an operator that outputs each row's label and scores. The decide callback fills in one row's scores
// and returns the label index. For a forest, the scores start as the sums over the trees. The parameter work is the cost of
// one row, counted against maxWork.
func classifier(labels []float64, scores, work int, trees *forest, decide func(row, scores []float64) int) operator {
	return func(c *call) *tensor {
		rows, width := c.in[0].shape[0], c.width(1)
		chosen := c.zeros(rows)
		c.second = c.zeros(rows, scores)
		c.spend(rows * work)
		if trees != nil {
			trees.add(c.in[0].nums, width, c.second.nums, scores)
		}
		for i := range rows {
			own := c.second.nums[i*scores : (i+1)*scores]
			chosen.nums[i] = labels[decide(c.in[0].nums[i*width:(i+1)*width], own)]
		}
		return chosen
	}
}

func (n *node) labels() []float64 {
	return n.list("classlabels_strings", "classlabels_int64s", "classlabels_ints")
}

// transforms turn scores into probabilities.
var transforms = map[string]func(scores []float64){
	"NONE":     func([]float64) {},
	"LOGISTIC": logisticAll,
	"SOFTMAX":  softmax,
}

func (n *node) transform() (name string) {
	if name = n.text("post_transform", "NONE"); transforms[name] == nil {
		unsupported(n.op + " with " + name)
	}
	return name
}

func logistic(x float64) float64 { return 1 / (1 + math.Exp(-x)) }

func logisticAll(scores []float64) {
	for i, s := range scores {
		scores[i] = logistic(s)
	}
}

func softmax(scores []float64) {
	total := floats.LogSumExp(scores)
	for i, s := range scores {
		scores[i] = math.Exp(s - total)
	}
}

// dot returns the dot product of a and the first len(a) elements of b.
func dot(a, b []float64) float64 { return floats.Dot(a, b[:len(a)]) }

// checkOneScore refuses a model that has one score per row but more than two labels. Call it only for one-score models.
func checkOneScore(labels []float64) {
	if len(labels) > 2 {
		refuse("This model has scores for only one of its %d classes", len(labels))
	}
}

func linear(n *node) operator {
	labels, weights, intercepts := n.labels(), n.list("coefficients"), n.list("intercepts")
	transform := transforms[n.transform()]
	if intercepts == nil {
		intercepts = make([]float64, len(labels))
	}
	if len(intercepts) == 1 {
		checkOneScore(labels)
	}
	return classifier(labels, len(labels), len(weights), nil, func(row, scores []float64) int {
		checkWidth(len(weights) == len(intercepts)*len(row))
		for i := range intercepts {
			scores[i] = intercepts[i] + dot(row, weights[i*len(row):])
		}
		if len(intercepts) == 1 { // binary classification: the single score belongs to the second label
			scores[0], scores[1] = -scores[0], scores[0]
		}
		best := floats.MaxIdx(scores)
		transform(scores)
		return best
	})
}

// supportVectors implements scikit-learn's SVC (LIBSVM), with one-vs-one voting between the labels.
func supportVectors(n *node) operator {
	labels, counts, vectors := n.labels(), n.list("vectors_per_class"), n.list("support_vectors")
	weights, intercepts := n.list("coefficients"), n.list("rho")
	a, b := n.list("prob_a"), n.list("prob_b")
	kernel, total, k := n.kernel(), 0, len(labels)
	ends := make([]int, k)
	for i := range ends {
		total += int(counts[i])
		ends[i] = total
	}
	pairs := k * (k - 1) / 2
	scores := k
	if a == nil {
		scores = max(pairs, 2)
	}
	if k < 2 || len(intercepts) != pairs || total > len(weights) || len(weights) != total*(k-1) || a != nil && len(a) != pairs || len(a) != len(b) {
		panic(errUnsupported)
	}
	decide := func(row, scores []float64) int {
		checkWidth(len(vectors) == total*len(row))
		kernels := make([]float64, total)
		for i := range kernels {
			kernels[i] = kernel(row, vectors[i*len(row):(i+1)*len(row)])
		}
		votes, pairwise, pair := make([]float64, k), make([]float64, k*k), 0
		for i := range k {
			for j := i + 1; j < k; j++ {
				ofI, ofJ := ends[i]-int(counts[i]), ends[j]-int(counts[j])
				score := intercepts[pair] + dot(kernels[ofI:ends[i]], weights[(j-1)*total+ofI:]) + dot(kernels[ofJ:ends[j]], weights[i*total+ofJ:])
				if score > 0 {
					votes[i]++
				} else {
					votes[j]++
				}
				if a == nil {
					scores[pair] = score
				} else {
					p := min(max(logistic(-a[pair]*score-b[pair]), 1e-7), 1-1e-7)
					pairwise[i*k+j], pairwise[j*k+i] = p, 1-p
				}
				pair++
			}
		}
		if a != nil {
			couple(pairwise, scores)
		} else if k == 2 { // onnxruntime gives the single decision value with both signs
			scores[0], scores[1] = -scores[0], scores[0]
		}
		return floats.MaxIdx(votes)
	}
	return classifier(labels, scores, len(vectors)+len(weights)+100*k*k, nil, decide)
}

// kernel returns the SVM kernel function that n's attributes specify.
func (n *node) kernel() func(a, b []float64) float64 {
	params := n.list("kernel_params")
	gamma, coef0, degree := params[0], params[1], params[2]
	switch name := n.text("kernel_type", "LINEAR"); name {
	case "LINEAR":
		return dot
	case "POLY":
		return func(a, b []float64) float64 { return math.Pow(gamma*dot(a, b)+coef0, degree) }
	case "SIGMOID":
		return func(a, b []float64) float64 { return math.Tanh(gamma*dot(a, b) + coef0) }
	case "RBF":
		return func(a, b []float64) float64 {
			sum := 0.0
			for i, x := range a {
				sum += (x - b[i]) * (x - b[i])
			}
			return math.Exp(-gamma * sum)
		}
	default:
		unsupported("an SVM with the kernel " + name)
		return nil
	}
}

// couple estimates the class probabilities p from pairwise ones, where pairwise[i*k+j] is the probability of i against j.
// It uses algorithm 2 of Wu, Lin and Weng (2004), with LIBSVM's stopping rule.
func couple(pairwise, p []float64) {
	k := len(p)
	q, qp := make([]float64, k*k), make([]float64, k)
	for i := range k {
		p[i] = 1 / float64(k)
		for j := range k {
			if j != i {
				q[i*k+i] += pairwise[j*k+i] * pairwise[j*k+i]
				q[i*k+j] = -pairwise[j*k+i] * pairwise[i*k+j]
			}
		}
	}
	for range max(100, k) {
		for i := range k {
			qp[i] = dot(q[i*k:(i+1)*k], p)
		}
		pqp, worst := dot(p, qp), 0.0
		for _, x := range qp {
			worst = max(worst, math.Abs(x-pqp))
		}
		if worst < 0.005/float64(k) {
			return
		}
		for i := range k {
			step := (pqp - qp[i]) / q[i*k+i]
			p[i] += step
			pqp = (pqp + step*(step*q[i*k+i]+2*qp[i])) / (1 + step) / (1 + step)
			for j := range k {
				qp[j] = (qp[j] + step*q[i*k+j]) / (1 + step)
				p[j] /= 1 + step
			}
		}
	}
}
